// Finds the files of a job in its output, after the commit.
import { assert, compareStrings } from '@lisping/core';
import type { Program } from '@lisping/runtime/driver';
import { fileAt, inParallel, isWithin, type FileSystem } from '@lisping/storage/io';
import type { PlannedPart } from '../resume/run-log.ts';
import type { CommittedPart, PartFormat } from './parts.ts';

const CONCURRENCY = 8;

/**
 * Finds the committed parts by their names, since the output may also hold the files of other runs.
 * Returns them sorted by name, without those that a later commit has removed or is known to have
 * replaced.
 */
export async function locateParts(
  files: FileSystem,
  program: Program,
  parts: readonly PlannedPart[],
): Promise<CommittedPart[]> {
  const sorted = parts.toSorted((a, b) => compareStrings(a.name, b.name));
  const found = await inParallel(CONCURRENCY, sorted, async ({ name, location, version }) => {
    const status = await files.status(location);
    if (status === null || (version !== undefined && status.version !== version)) return null;
    return { name, format: findFormat(program, name), file: fileAt(location, status) };
  });
  return found.filter((part) => part !== null);
}

/** Returns the format of the pass that has written the part `name`. */
function findFormat(program: Program, name: string): PartFormat {
  const pass = program.passes.findIndex(
    ({ destination }) => destination.kind === 'output' && isWithin(name, destination.directory),
  );
  const format = program.passes[pass]?.fileFormat;
  assert(format !== undefined, 'a pass has written each part');
  if (format.kind === 'text') return format;
  return { kind: 'binary', countRecords: (file) => program.countRecords({ pass, file }) };
}
