// Formats what tasks have printed, for `lisping logs`.
import type { JobLogs } from '@lisping/runtime/cluster';
import { warningLines } from './diagnostics/warnings.ts';
import { escapeControls, escapeLine } from './terminal/escape.ts';
import type { Output } from './terminal/output.ts';

/** Gives each attempt a heading, as `tail` does for files. */
export function formatLogs({ attempts }: JobLogs, { style }: Output): string {
  const blocks = attempts.map(({ job, task, attempt, state, replica, text }) => {
    const [, , number] = job.split('-');
    const name = `${number === undefined ? '' : `job ${number}, `}${task}, attempt ${attempt}`;
    const heading = style('bold', escapeLine(`==> ${name} on ${replica} (${state}) <==`));
    // Tabs are harmless, and common in records.
    const body = text.split('\t').map(escapeControls).join('\t');
    return `${heading}\n${body}${body.endsWith('\n') ? '' : '\n'}`;
  });
  return blocks.join('\n');
}

/** Explains why output is missing. */
export function formatLogNotes(
  { attempts, warnings }: JobLogs,
  task: string | undefined,
  output: Output,
): string {
  const subject = task === undefined ? 'this job' : `task ${task}`;
  const lines = warningLines(warnings, output);
  if (attempts.length === 0) lines.unshift(`No printed output was found for ${subject}.`);
  return lines.map((line) => `${line}\n`).join('');
}
