// Formats the list of error and warning codes.
import { ERRORS } from '../../packages/core/src/records/errors/codes.ts';
import { VARIANTS, WARNINGS } from '../../packages/core/src/records/errors/warning-codes.ts';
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
to fix it. This page lists each code with its general hint. An actual error is often more specific.

With \`--json\`, a failed command prints an object whose \`error\` is an [\`ErrorReport\`](lisping.md#errorreport).
A function throws a \`LispingError\`, which has the same fields, and the exit code as \`exit\`.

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

const SEVERITY_LABELS = { note: 'Note', doubt: 'Doubt', stop: 'Stop' };

function formatWarningEntry({ severity, summary, hint }) {
  return `_${SEVERITY_LABELS[severity]}._ **${escapeMarkdown(summary)}.** ${escapeMarkdown(hint)}`;
}

/** Formats a code, and below it the variants that share the code. */
function formatWarning([code, entry]) {
  const variants = Object.entries(VARIANTS).filter(([, variant]) => variant.code === code);
  const entries =
    variants.length === 0
      ? [formatWarningEntry(entry)]
      : [[`${code}.default`, entry], ...variants].map(
          ([name, each]) => `\`${name.slice(code.length)}\` ${formatWarningEntry(each)}`,
        );
  return `\n### ${code}\n\n${entries.join('\n\n')}\n`;
}

export const errorsPage = `${INTRODUCTION}${[...EXIT_CODES].map(formatSection).join('')}
## Warnings

Each warning is [a note, a doubt or a stop](../guide/running.md#scripts-and-warnings). A code that covers several problems lists each as a _variant_, with its own severity.
With \`--json\`, \`warnings\` lists each as a [\`Warning\`](lisping.md#warning).
${Object.entries(WARNINGS).map(formatWarning).join('')}`;
