// Formats the list of error and warning codes.
import { ERRORS } from '../../packages/core/dist/errors/codes.js';
import { isAdvisory, WARNINGS } from '../../packages/core/dist/errors/warnings.js';
import { escapeMarkdown } from './escape.mjs';

/** The meaning of each exit code but 0. */
export const EXIT_CODES = new Map([
  [1, 'The job failed, or an invariant was violated'],
  [2, 'Invalid command line, job file, configuration or path'],
  [3, 'The simulated job did not converge'],
  [4, 'HDFS, YARN, disk or network failure'],
  [70, 'A bug in Lisping'],
  [130, 'Interrupted'],
]);

const INTRODUCTION = `# Errors

Every Lisping error has a stable code, a message that states the problem, and a hint that says how
to fix it. This page lists each code with its general hint; an actual error is often more specific.

With \`--json\`, a failed command prints an object whose \`error\` property has these fields:

- \`code\`: one of the codes below.
- \`message\` and \`hint\`: text for people. Scripts should match on \`code\` instead.
- \`where\`, if known: the \`file\`, \`line\` and \`column\` in your source, counted from 1.
- \`record\`, if known: the \`input\` path, byte \`offset\` and \`text\` of the record. For an error in
  \`reduce\` or a combine function, these are the task (such as \`reduce-3\`), the index of the key
  and the key.

Set \`LISPING_DEBUG=1\` to print the stack trace as well.
`;

function formatSection([exit, heading]) {
  const entries = Object.entries(ERRORS)
    .filter(([, entry]) => entry.exit === exit)
    .map(
      ([code, { title, hint }]) =>
        `### ${code}\n\n**${escapeMarkdown(title)}.** ${escapeMarkdown(hint)}\n`,
    );
  return `\n## Exit code ${exit}: ${heading}\n\n${entries.join('\n')}`;
}

const ADVISORY_NOTE = ' The output is right, so `--strict` accepts this warning.';

const warnings = Object.entries(WARNINGS).map(
  ([code, { summary, hint }]) =>
    `\n### ${code}\n\n**${escapeMarkdown(summary)}.** ${escapeMarkdown(hint)}${isAdvisory(code) ? ADVISORY_NOTE : ''}\n`,
);

export const errorsPage = `${INTRODUCTION}${[...EXIT_CODES].map(formatSection).join('')}
## Warnings

A warning does not stop a job, but says that its output may be wrong or that it is slow. With \`--json\`, \`warnings\` lists the
\`code\`, \`count\`, first \`message\` and \`hint\` of each. \`--strict\` turns a warning of the first kind into an error,
unless \`--allow CODE\` names it.
${warnings.join('')}`;
