// What the property `environment` needs for a job and for a dataset alike: the variables that the
// user's code has read, values to try for them, and the warning.
import { existsSync, readFileSync } from 'node:fs';
import type { SourceRef } from '@lisping/core';
import { readerOf } from '@lisping/runtime/host';
import type { Subject } from '../harness/harness.ts';
import type { Finding } from './invariance.ts';

const MAX_NAMES = 5;
/** The most values to take from each piece of code. */
const MAX_STRINGS = 6;
const COMMON_VALUES = ['1', '0', '1000000', 'true', 'false', 'production', 'development', 'test'];

/** The first read of a variable. */
interface VariableRead {
  readonly name: string;
  readonly where: SourceRef | undefined;
}

/**
 * Returns the first few variables that the user's own code has read. `reads` has the stack of each
 * read, by name. Libraries are left out: they look for DEBUG, NO_COLOR and the like, which the user
 * need not pass.
 */
export function userReads(
  reads: ReadonlyMap<string, Error>,
  locate: Subject['locate'],
): VariableRead[] {
  return [...reads]
    .map(([name, read]) => ({ name, where: locate(read), reader: readerOf(read) }))
    .filter(({ where, reader }) =>
      where === undefined ? !reader.includes('node_modules') : where.library === undefined,
    )
    .slice(0, MAX_NAMES);
}

/**
 * Returns values to try for a variable, the likeliest first. A test such as
 * `process.env.STAGE === 'live'` holds for one string only. That string is usually near the read,
 * which may be in a helper, or else in `code`, the function under test.
 */
export function probeValues({ name, where }: VariableRead, code: string): string[] {
  const stringsIn = (text: string): string[] => {
    const literals = text.match(/(["'`]).*?\1/g) ?? [];
    const strings = new Set(literals.map((literal) => literal.slice(1, -1)));
    return [...strings].filter((each) => each !== name && each !== '').slice(0, MAX_STRINGS);
  };
  const [line = '', ...around] = linesByDistance(where);
  return [
    ...new Set([
      ...stringsIn(line),
      ...COMMON_VALUES,
      ...stringsIn(around.join('\n')),
      ...stringsIn(code),
    ]),
  ];
}

/** Returns the lines of a source file, those nearest to the given place first. */
function linesByDistance(where: SourceRef | undefined): string[] {
  if (where === undefined || !existsSync(where.file)) return [];
  return readFileSync(where.file, 'utf8')
    .split('\n')
    .map((text, index) => ({ text, distance: Math.abs(index + 1 - where.line) }))
    .sort((a, b) => a.distance - b.distance)
    .map(({ text }) => text);
}

export function passVariableHint(name: string): string {
  return `Pass it with --env ${name}=VALUE, or use --param and context.parameter(). Tasks on a cluster do not get this machine's variables.`;
}

export function unpassedVariableWarning({ name, where }: VariableRead): Finding {
  const message = `The job reads the environment variable ${name}, which was not passed`;
  return { status: 'warning', message, hint: passVariableHint(name), ...(where && { where }) };
}
