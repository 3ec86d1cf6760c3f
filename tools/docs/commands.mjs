// Formats the command reference from the oclif command classes, which also provide `--help`.
import { BaseCommand } from '../../packages/cli/src/base-command.ts';
import { COMMANDS } from '../../packages/cli/src/commands/index.ts';
import { EXIT_CODES } from './errors.mjs';
import { sortByGroup } from '../../packages/cli/src/flags/groups.ts';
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

function formatTable(header, rows) {
  const line = (cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return rows.length === 0 ? '' : [header, header.map(() => '---'), ...rows].map(line).join('\n');
}

/** A row for a flag or an argument, whose summary ends with its `[default: ...]` if it has one. */
function formatRow(syntax, { summary, description, required, multiple, min, max }) {
  const [, text, fallback = ''] = /^([^]*?)(?: \[default: (.*)\])?$/.exec(summary ?? description);
  const range = max === undefined ? '' : `. From ${min} to ${max.toLocaleString('en-US')}`;
  const meaning = `${text}${range}${multiple ? '. Can be repeated' : ''}`;
  return [`\`${syntax}\``, formatProse(meaning), required ? 'required' : formatProse(fallback)];
}

/** One table for each of oclif's help groups. */
function formatFlags(flags = {}) {
  const groups = new Map();
  for (const [name, flag] of Object.entries(sortByGroup(flags))) {
    if (flag.hidden) continue;
    const group = flag.helpGroup === undefined ? 'flag' : `${flag.helpGroup.toLowerCase()} flag`;
    const names = `${flag.char ? `-${flag.char}, ` : ''}--${flag.allowNo ? '[no-]' : ''}${name}`;
    const value = flag.type === 'option' && (flag.helpValue ?? flag.options?.join('|') ?? 'VALUE');
    const row = formatRow(value ? `${names} ${value}` : names, flag);
    groups.set(group, [...(groups.get(group) ?? []), row]);
  }
  return [...groups].map(([group, rows]) => formatTable([group, 'meaning', 'default'], rows));
}

function formatCommand({ id, summary, usage, description = '', args = {}, flags, examples }) {
  const usages = [usage ?? id].flat().map((line) => `lisping ${line}`);
  const shell = examples?.map((example) =>
    typeof example === 'string' ? example : `# ${example.description}\n${example.command}`,
  );
  return [
    `## lisping ${id}`,
    `${formatProse(summary)}.`,
    `\`\`\`text\n${usages.join('\n')}\n\`\`\``,
    // A paragraph of several lines is a list.
    formatProse(description).replaceAll(/.+(\n.+)+/g, (lines) => lines.replaceAll(/^/gm, '- ')),
    formatTable(
      ['argument', 'meaning', 'default'],
      Object.entries(args).map(([name, arg]) => formatRow(name.toUpperCase(), arg)),
    ),
    ...formatFlags(flags),
    shell && `\`\`\`sh\n${shell.join('\n\n')}\n\`\`\``,
  ]
    .filter(Boolean)
    .join('\n\n');
}

const commands = Object.entries(COMMANDS).map(([id, command]) =>
  Object.assign({}, command, { id: id.replace(':', ' ') }),
);

export const commandsPage = `# Commands

${formatTable(
  ['command', 'purpose'],
  commands.map(({ id, summary }) => [
    `[\`lisping ${id}\`](#lisping-${id.replace(' ', '-')})`,
    formatProse(summary),
  ]),
)}

\`lisping autocomplete\` shows how to set up shell completion.

## All commands

Results go to stdout, and progress goes to stderr. \`--help\` prints what this page says about a command.

${formatFlags(BaseCommand.baseFlags).join('')}

A size is a number of bytes, or has a unit. As in Hadoop's configuration, units are case-insensitive
powers of 1,024: \`64m\`, \`64MB\` and \`64MiB\` all mean 67,108,864 bytes.

${formatTable(
  ['exit code', 'meaning'],
  [[0, 'Success'], ...EXIT_CODES].map(([exit, meaning]) => [String(exit), meaning]),
)}

The [list of errors](errors.md) gives the exit code of each.

${formatTable(
  ['environment variable', 'meaning'],
  Object.entries(ENVIRONMENT).map(([name, meaning]) => [`\`${name}\``, formatProse(meaning)]),
)}

${commands.map(formatCommand).join('\n\n')}
`;
