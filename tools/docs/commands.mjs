// Formats the command reference from the oclif command classes, which also provide `--help`.
import { BaseCommand } from '../../packages/cli/src/base-command.ts';
import { COMMANDS } from '../../packages/cli/src/commands/index.ts';
import { EXIT_CODES } from './errors.mjs';
import { sortByGroup } from '../../packages/cli/src/flags/groups.ts';
import { GROUPS } from '../../packages/cli/src/options/option.ts';
import { escapeMarkdown } from './escape.mjs';

const ENVIRONMENT = {
  LISPING_DEBUG: 'Set it to 1 to add a stack trace to errors',
  LISPING_SEED: 'The default of --seed, so that all tests of a CI job are repeatable',
  LISPING_NAMENODE: 'The default of --namenode',
  LISPING_HDFS_HOSTS: 'NAME=ADDRESS,... for DataNodes whose host names do not resolve',
  LISPING_HDFS_TOKEN: 'A delegation token for WebHDFS',
  LISPING_CATALOG:
    'What resolves table://: the URL of an Iceberg REST catalog, or thrift://HOST:PORT,... for a Hive metastore',
  LISPING_CATALOG_PRINCIPAL:
    'The Kerberos principal of the Hive metastore, such as hive/_HOST@REALM',
  HIVE_CONF_DIR: 'The directory of hive-site.xml, which is otherwise HADOOP_CONF_DIR',
  HADOOP_CONF_DIR: "The directory of Hadoop's configuration files, which name the cluster",
  HADOOP_STREAMING_JAR: 'The path of the Hadoop Streaming jar, if it is not in a usual place',
  HADOOP_USER_NAME: 'The user on a Hadoop cluster without Kerberos',
  AWS_ACCESS_KEY_ID: 'With AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN, the credentials for S3',
  AWS_REGION: 'The region of S3, which is otherwise AWS_DEFAULT_REGION',
  AWS_ENDPOINT_URL: "The URL of an S3 server other than Amazon's. AWS_ENDPOINT_URL_S3 overrides it",
  XDG_CACHE_HOME: 'Where compiled code and replay ids are kept, instead of ~/.cache',
  NO_COLOR: 'Turns color off',
  FORCE_COLOR: 'Turns color on, even if the output is not a terminal',
};

/** Help text has no markup. This puts its commands, flags and variables in code spans. */
function formatProse(text) {
  const code =
    /`[^`]*`|"((?:lisping|npm) [^"]*)"|(?<![\w-])--[a-z][a-z-]*|\$?\b[A-Z]+(?:_[A-Z]+)+\b(?:=\S+)?|context\.\w+\(NAME\)/g;
  return escapeMarkdown(
    text.replaceAll(code, (match, command) =>
      match[0] === '`' ? match : `\`${command ?? match}\``,
    ),
  );
}

function formatList(entries) {
  return entries.map(([name, meaning]) => `- \`${name}\`: ${formatProse(meaning)}`).join('\n');
}

/** A list item for a flag or an argument. Its summary ends with its `[default: ...]`, if any. */
function formatItem(syntax, { summary, description, multiple, min, max }) {
  const [, text, fallback = ''] = /^([^]*?)( \[default: .*\])?$/.exec(summary ?? description);
  const range = max === undefined ? '' : `. From ${min} to ${max.toLocaleString('en-US')}`;
  const meaning = `${text}${range}${multiple ? '. Can be repeated' : ''}.${fallback}`;
  return formatList([[syntax, meaning]]);
}

/** Returns the name, the help group and the list item of each argument and flag. */
function listParameters({ id, args = {}, flags = {} }) {
  const positional = Object.entries(args).map(([name, arg]) => ({
    name: name.toUpperCase(),
    item: formatItem(name.toUpperCase(), arg),
  }));
  const named = Object.entries(sortByGroup(flags))
    .filter(([, flag]) => !flag.hidden)
    .map(([name, flag]) => {
      const names = `${flag.char ? `-${flag.char}, ` : ''}--${flag.allowNo ? '[no-]' : ''}${name}`;
      const value =
        flag.type === 'option' && (flag.helpValue ?? flag.options?.join('|') ?? 'VALUE');
      const item = formatItem(value ? `${names} ${value}` : names, flag);
      return { id, name: `--${name}`, group: flag.helpGroup, item };
    });
  return [...positional, ...named];
}

function formatCommand(command) {
  const { id, summary, usage, description = '' } = command;
  const usages = [usage ?? id].flat().map((line) => `lisping ${line}`);
  // The section on all commands has the exit codes, and the rules of HDFS.
  const prose = description
    .split('\n\n')
    .filter((text) => !text.startsWith('Exit codes: ') && !HDFS_NOTES.includes(text))
    .join('\n\n');
  const { own = [], shared = [] } = Object.groupBy(listParameters(command), ({ item }) =>
    sharedParameters.has(item) ? 'shared' : 'own',
  );
  const names = shared.map(({ name }) => `\`${name}\``).join(', ');
  return [
    `## lisping ${id}`,
    `${formatProse(summary)}.`,
    `\`\`\`text\n${usages.join('\n')}\n\`\`\``,
    // A paragraph of several lines is a list.
    formatProse(prose).replaceAll(/.+(\n.+)+/g, (lines) => lines.replaceAll(/^/gm, '- ')),
    names && `[Shared](#shared-arguments-and-flags): ${names}.`,
    formatItems(own),
  ]
    .filter(Boolean)
    .join('\n\n');
}

const formatItems = (parameters) => parameters.map(({ item }) => item).join('\n');

const commands = Object.entries(COMMANDS).map(([id, command]) =>
  Object.assign({}, command, { id: id.replace(':', ' ') }),
);

/** The arguments and flags for which several commands have the same text, by that text. */
const sharedParameters = new Map(
  Map.groupBy(commands.flatMap(listParameters), ({ item }) => item)
    .entries()
    .filter(([, uses]) => uses.length > 1)
    .map(([item, uses]) => {
      // A flag without a group of its own, such as `--overwrite`, may mean other things elsewhere.
      const [{ id, group }] = uses;
      if (id === undefined || (group ?? 'GLOBAL') !== 'GLOBAL') return [item, { item, group }];
      const ids = uses.map((use) => `\`${use.id}\``).join(' and ');
      return [item, { item: item.replace('`: ', `\` of ${ids}: `) }];
    }),
);

/** The paragraphs that `submit` shares with the `hdfs` commands. */
const HDFS_NOTES = COMMANDS.submit.description
  .split('\n\n')
  .filter((text) => COMMANDS['hdfs:ls'].description.includes(text));

function formatSharedGroup(group) {
  const parameters = [...sharedParameters.values()].filter((each) => each.group === group);
  const title = group === undefined ? 'General' : group[0] + group.slice(1).toLowerCase();
  return parameters.length === 0 ? [] : [`### ${title}`, formatItems(parameters)];
}

export const commandsPage = `# Commands

${commands.map(({ id }) => `[\`${id}\`](#lisping-${id.replace(' ', '-')})`).join(', ')}

\`lisping autocomplete\` shows how to set up shell completion.

## All commands

Results go to stdout, and progress goes to stderr. \`--help\` prints what this page says about a command, with its exit codes and examples.

${formatItems(listParameters({ flags: BaseCommand.baseFlags }))}

A size is a number of bytes, or has a unit. As in Hadoop's configuration, units are case-insensitive
powers of 1,024: \`64m\`, \`64MB\` and \`64MiB\` all mean 67,108,864 bytes.

${formatProse(HDFS_NOTES.join(' '))}

### Exit codes

${formatList([[0, 'Success'], ...EXIT_CODES])}

The [list of errors](errors.md) gives the exit code of each.

### Environment variables

${formatList(Object.entries(ENVIRONMENT))}

### Flags as options

Most flags are also options of [\`run()\` and the other functions](lisping.md), with the same meaning and default.
\`--split-bytes 1KB\` is \`splitBytes: 1024\`, \`--strict\` is \`strict: true\`, and \`--no-types\` is \`types: false\`.
A flag of the form \`NAME=VALUE\` becomes an object, and \`allow\` and \`allowShrinkOf\` are arrays.
\`overwritePartitions\` is an array, \`'written'\` or \`'all'\`.

## Shared arguments and flags

Each command lists those that it takes, and describes any that has another meaning there.

${[undefined, ...GROUPS].flatMap(formatSharedGroup).join('\n\n')}

${commands.map(formatCommand).join('\n\n')}
`;
