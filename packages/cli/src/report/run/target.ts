// Validates the target of `lisping run --report` before the job starts.
import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { LispingError, splitPathList } from '@lisping/core';
import { createRelativizer, toLocation, withFileErrors } from '@lisping/storage/io';
import { separateStreams } from '@lisping/runtime/driver';
import type { ResolvedRunOptions } from '@lisping/runtime/local';
import { validateTraceFiles } from '../trace-files.ts';

/** @throws LISPING_E_FILE if the report cannot be written, or would be among the job's files. */
export function validateReportTarget(report: string, options: ResolvedRunOptions): void {
  const {
    output,
    settings: { recursive, files },
  } = options;
  const inputs = pathsOf(options.input).flatMap((list) =>
    existsSync(list) ? [list] : splitPathList(list),
  );
  validateTraceFiles({ report, input: [...inputs, ...Object.values(files)] });
  const refuse = (problem: string, hint: string): never => {
    throw new LispingError('LISPING_E_FILE', `--report ${report} ${problem}`, { hint });
  };
  if (output !== undefined && output !== '-' && namesBelow(output, report) !== null) {
    refuse(
      `is inside the output directory ${output}`,
      'That directory holds only the output. Write the report next to it.',
    );
  }
  for (const input of inputs) {
    // `logs/*` reads the same files as `logs`.
    const [, directory = input, stars] = /^(.*?)(?:^|\/)(\*|\*\*(?:\/\*)?)$/.exec(input) ?? [];
    const names = namesBelow(directory, report);
    if (names === null || names.some((name) => /^[_.]/.test(name))) continue;
    if (names.length > 1 && !recursive && stars?.startsWith('**') !== true) continue;
    refuse(
      `is inside the input ${input}, so the next run would read it`,
      `Choose another directory, or a name that jobs skip, such as _${basename(report)}.`,
    );
  }
  if (!existsSync(dirname(report))) {
    refuse('is in a directory that does not exist', `Create ${dirname(report)} first.`);
  }
  withFileErrors(`the report ${report}`, () => {
    const stats = statSync(report, { throwIfNoEntry: false });
    const isReplaced = stats?.isFile() ?? true;
    accessSync(isReplaced ? dirname(report) : report, constants.W_OK);
  });
  if (
    toLocation(report).endsWith('/') ||
    statSync(report, { throwIfNoEntry: false })?.isDirectory() === true
  ) {
    refuse('is a directory', `Pass the path of a file, such as ${join(report, 'run.html')}.`);
  }
}

function pathsOf(input: ResolvedRunOptions['input']): string[] {
  return separateStreams(input)
    .others.map((each) => (typeof each === 'object' && 'source' in each ? each.source : each))
    .filter((source) => typeof source === 'string');
}

/** Returns the names that lead from `directory` to `path`, or null if it is not inside. */
function namesBelow(directory: string, path: string): string[] | null {
  return createRelativizer(toLocation(directory))(toLocation(path))?.split('/') ?? null;
}
