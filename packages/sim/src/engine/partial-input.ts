// Simulates the start of a dataset's input if the whole would not fit in memory, and tells which
// errors and warnings may come from that.
//
// The simulator holds every record in memory, so the rows beyond the start of a table meet no
// fault.
import {
  ERRORS,
  isSideFileOfPass,
  LispingError,
  withInput,
  type AnyJob,
  type CompiledProgram,
  type ErrorReport,
  type InputFormat,
  type Warning,
} from '@lisping/core';
import { bytesOf, type PassPlan, type ResolvedInputs } from '@lisping/runtime/driver';
import { inputFormatOf } from '@lisping/core/formats';
import { readFileStart, type FileStart } from '@lisping/core/formats/file-start';
import { runRangeReader, type FileRef, type FileSystems } from '@lisping/storage/io';

/**
 * The most input to simulate. The sequential reference run holds the records of a pass as objects,
 * which take up to 50 times the memory of their text.
 */
const INPUT_BYTES_MAX = 16 * 2 ** 20;

/** What has been read of a file. */
export interface ReadFile extends FileStart {
  /**
   * If only the start of the file was read: the limit for which `readStart` returns the same bytes
   * again.
   */
  readonly limit?: number;
}

/**
 * Reads the first files of each input, of which the last may be cut. The inputs share the budget
 * equally, and a small one leaves the rest of its share to the others. Reading each from its start
 * keeps the matches of tables that are sorted by the key of their join.
 */
export async function readWithinBudget(
  compiled: CompiledProgram,
  inputs: ResolvedInputs['files'],
  fileSystems: FileSystems,
): Promise<Map<FileRef, ReadFile>> {
  const bySize = [...inputs].toSorted(([, a], [, b]) => bytesOf(a) - bytesOf(b));
  const read = new Map<FileRef, ReadFile>();
  let budget = INPUT_BYTES_MAX;
  for (const [at, [name, files]] of bySize.entries()) {
    const format = formatOfInput(compiled, name);
    const ratio = format.compressionRatio ?? 1;
    const share = budget / (bySize.length - at);
    let left = share;
    for (const file of files.filter((each) => !fileSystems.memory.holds(each))) {
      const start = await readStart(format, file, Math.ceil(left / ratio), fileSystems);
      read.set(file, start);
      left = start.limit === undefined ? Math.max(0, left - start.bytes.length * ratio) : 0;
      if (left === 0) break;
    }
    budget -= share - left;
  }
  return read;
}

export async function readStart(
  format: InputFormat<unknown>,
  file: FileRef,
  limit: number,
  fileSystems: FileSystems,
): Promise<ReadFile> {
  const start = await runRangeReader(fileSystems, file, readFileStart(format, file, limit));
  return start.storedBytes < file.size ? { ...start, limit } : start;
}

/**
 * Returns the format of the first pass that reads an input. Those of the others differ only in
 * their columns.
 */
export function formatOfInput(compiled: CompiledProgram, name: string): InputFormat<unknown> {
  for (const job of compiled.passes) {
    const at = job.links.origins.findIndex((origin) => origin.input === name);
    if (at >= 0) return inputFormatOf(withInput(job, at));
  }
  throw new LispingError('LISPING_E_REPLAY_MISMATCH', `The program has no input "${name}"`, {
    hint: 'Restore the job file.',
  });
}

/**
 * Whether an error would also occur on the whole input. That holds for an error that is not a
 * failure of the job (exit code 1). It also holds for a failure at a row of one of the program's
 * input files, unless the pass reads a side file from an earlier pass, such as a broadcast table,
 * which may lack rows.
 */
export function isCertain({ code, record }: ErrorReport, plan: PassPlan, job: AnyJob): boolean {
  if (ERRORS[code].exit !== 1) return true;
  const readsTables = Object.keys(plan.sideFiles).some((name) => isSideFileOfPass(job, name));
  const file = plan.files.find(({ path }) => path === record?.input);
  return !readsTables && file !== undefined && plan.inputs[file.input]?.origin?.input !== undefined;
}

export function inconclusiveError({ message, where, record, pass }: ErrorReport): LispingError {
  return new LispingError(
    'LISPING_E_INCONCLUSIVE',
    `The simulation stopped at an error that may come from reading only a part of the input: ${message}`,
    {
      hint: 'Pass `--sample all` to simulate the whole input in memory, or simulate a smaller input that is complete.',
      where,
      record,
      pass,
    },
  );
}

/** Whether only the whole input can justify a warning. */
export function needsWholeInput({ code }: Warning): boolean {
  return code === 'LISPING_W_EMPTY_OUTPUT' || code === 'LISPING_W_UNUSED_OPTION';
}
