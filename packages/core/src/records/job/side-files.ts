// The rules that every host applies to the side files of `--file NAME=PATH`.
import { shellCommand } from '../strings.ts';
import { LispingError } from '../errors/lisping-error.ts';
import type { AnyJob } from './any-job.ts';

/** On Hadoop, a name becomes part of a file name, a URI and a comma-separated list. */
const NAME = /^[A-Za-z0-9][\w.-]{0,99}$/;

/** @throws `LISPING_E_SIDE_FILE` if `name` cannot name a side file. */
export function checkSideFileName(name: string): void {
  if (NAME.test(name)) return;
  throw new LispingError('LISPING_E_SIDE_FILE', `Invalid side file name "${name}"`, {
    hint: 'Use up to 100 letters, digits, dots, dashes and underscores, starting with a letter or digit.',
  });
}

/** Returns the error for a side file that cannot be used. `problem` completes the sentence. */
export function sideFileError(name: string, path: string, problem: string): LispingError {
  return new LispingError('LISPING_E_SIDE_FILE', `Side file "${name}": ${path} ${problem}`, {
    hint: `Pass one readable file with ${shellCommand`--file ${name}=PATH`}. Write a path in HDFS as hdfs:///PATH.`,
  });
}

/**
 * Returns the suffix of a file name, such as `.csv.gz`, or '' if it has none. Hosts that copy a
 * side file keep this suffix, because a job may choose a parser by it. It is safe to use in a file
 * name.
 */
export function sideFileSuffix(path: string): string {
  return /(\.\w{1,16}){1,3}$/.exec(path)?.[0] ?? '';
}

/**
 * Names the side file with one part of the output of an earlier pass. The first has the `name` of
 * that output.
 */
export function sideFileOfPart(name: string, part: number): string {
  return part === 0 ? name : `${name}.${part}`;
}

/**
 * Whether a side file is a part of the output of a pass that `job` reads, and not one of the
 * user's.
 */
export function isSideFileOfPass({ links }: Pick<AnyJob, 'links'>, name: string): boolean {
  const ofPasses = links?.sideFiles ?? {};
  return Object.hasOwn(ofPasses, name) || Object.hasOwn(ofPasses, name.replace(/\.\d+$/, ''));
}
