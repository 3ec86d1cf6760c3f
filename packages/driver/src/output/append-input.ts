// Tells a retry of `--append NAME` from a run that uses the name again for other input. A table
// skips both, but only the retry may be silent.
//
// With the name, the table records a digest of the parameters and of the input files' sizes. Paths,
// modification times and input tables are left out, since they may differ in a true retry, as after
// a second download.
import { createHash } from 'node:crypto';
import { createWarning, enforceWarnings, isLispingError, type ErrorCode } from '@lisping/core';
import type { AppendInput } from '@lisping/tables';
import type { ResolvedInputs } from '../inputs/inputs.ts';
import { listUserParameters, type RunSettings } from '../settings.ts';

/**
 * A digest is a number with two digits in this base: a hash of the parameters, and one of the
 * sizes. So the parameters can be compared even if the files are gone.
 */
const BASE = 2 ** 26;

/** The errors of a run whose input was deleted after an earlier run has read it. */
const GONE: readonly ErrorCode[] = [
  'LISPING_E_INPUT_MISSING',
  'LISPING_E_SIDE_FILE',
  'LISPING_E_NOT_APPENDED',
];

export interface InputSizes {
  readonly findInputs: () => Promise<ResolvedInputs>;
  /** Returns the size of stdin and of each other streamed input. */
  readonly measureStreams?: (() => Promise<readonly number[]>) | undefined;
}

export function createAppendInput(settings: RunSettings, input: InputSizes): AppendInput {
  const ofParameters = (): number => hashToDigit(listUserParameters(settings));
  const findDifference = async (recorded: number): Promise<string | null> => {
    if (Math.floor(recorded / BASE) !== ofParameters()) return 'other parameters';
    const sizes = await unlessGone(listSizes(input));
    const isGone = sizes === null || sizes.length === 0;
    return isGone || recorded % BASE === hashToDigit(sizes) ? null : 'other input files';
  };
  return {
    digest: async () => ofParameters() * BASE + hashToDigit(await listSizes(input)),
    async checkSkipped(table, name, recorded) {
      const difference = recorded === null ? null : await findDifference(recorded);
      if (difference === null) return [];
      const message = `Nothing was added to ${table}: it already has the append "${name}", which had ${difference}`;
      const warnings = [createWarning('LISPING_W_APPEND_SKIPPED', message)];
      enforceWarnings(warnings, settings);
      return warnings;
    },
  };
}

/** Returns null if `finding` fails because an input no longer exists. */
export async function unlessGone<T>(finding: Promise<T>): Promise<T | null> {
  try {
    return await finding;
  } catch (error) {
    if (isLispingError(error) && GONE.includes(error.code)) return null;
    throw error;
  }
}

/** Returns the sorted sizes of the input files that are not empty, and belong to no table. */
async function listSizes({ findInputs, measureStreams }: InputSizes): Promise<number[]> {
  const { files, sideFiles, tables = [] } = await findInputs();
  const inTables = new Set(tables.flatMap((table) => table.files).map(({ location }) => location));
  const plain = [...files.values(), Object.values(sideFiles)]
    .flat()
    .filter(({ location }) => !inTables.has(location));
  const sizes = [...plain.map(({ size }) => size), ...((await measureStreams?.()) ?? [])];
  return sizes.filter((size) => size > 0).sort((a, b) => a - b);
}

function hashToDigit(value: unknown): number {
  return createHash('sha256').update(JSON.stringify(value)).digest().readUInt32BE() % BASE;
}
