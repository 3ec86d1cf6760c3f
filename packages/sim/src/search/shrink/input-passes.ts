/** Shrinking passes over the input: they remove records and merge splits. */
import type { RecordRef } from '@lisping/core';
import type { InputBytes } from '../../workload/job-workload.ts';
import type { KeyGroup } from '../../oracle/oracle.ts';
import { ddmin } from '../../faults/shrink/ddmin.ts';
import type { ShrinkRunner } from './runner.ts';

const LF = 0x0a;
/** Inputs with more lines than this are shrunk in chunks of several lines. */
const MAX_CHUNKS = 20_000;

interface Chunk {
  readonly file: number;
  readonly start: number;
  readonly end: number;
}

/** Tries the record named by the error on its own, so that the result and the error agree. */
export function keepOnlyRecord(runner: ShrinkRunner, { input, offset }: RecordRef): void {
  const { inputs } = runner.best;
  const named = toChunks(inputs).filter(
    ({ file, start, end }) => inputs[file]?.path === input && start <= offset && offset < end,
  );
  if (named.length > 0) runner.improves({ inputs: assemble(inputs, named) });
}

/**
 * Halves the keys while the failure remains, and keeps all records of each key together. Removing
 * lines blindly would separate the two sides of a join. The input shrinks geometrically, so these
 * runs are added to the budget.
 */
export function removeKeyGroups(runner: ShrinkRunner): void {
  const { best } = runner;
  const { inputs } = best;
  const chunks = inputs.flatMap(({ bytes }, file) => toLines(bytes, file));
  let groups = runner.recordsByKey();
  const emitting = startsIn(inputs, groups);
  const keep = (kept: typeof groups): boolean => {
    const starts = startsIn(inputs, kept);
    // A line that starts no such record, as in a header or a quoted field, follows the one before.
    let isKept = true;
    const lines = chunks.filter(({ file, start }) => {
      if (start === 0) isKept = true;
      if (emitting[file]?.has(start) === true) isKept = starts[file]?.has(start) === true;
      return isKept;
    });
    if (lines.length === chunks.length) return true;
    const candidate = { ...best, inputs: assemble(inputs, lines) };
    const { spent } = runner;
    const fails = runner.fails(candidate);
    runner.budget += runner.spent - spent;
    if (fails) runner.best = candidate;
    return fails;
  };
  while (groups.length > 1 && !runner.exhausted) {
    const middle = groups.length >> 1;
    const half = [groups.slice(0, middle), groups.slice(middle)].find(keep);
    if (half === undefined) return;
    groups = half;
  }
}

/** Returns the offsets of the groups' records in each file. */
function startsIn(inputs: readonly InputBytes[], groups: readonly KeyGroup[]): Set<number>[] {
  const starts = inputs.map(() => new Set<number>());
  for (const group of groups) for (const { file, offset } of group) starts[file]?.add(offset);
  return starts;
}

/** Removes the lines that the failure does not need. */
export function removeRecords(runner: ShrinkRunner): void {
  const { inputs } = runner.best;
  const chunks = toChunks(inputs);
  if (chunks.length === 0) return;
  ddmin(chunks, (kept) => !runner.exhausted && runner.improves({ inputs: assemble(inputs, kept) }));
}

/** Tries one split per file. */
export function mergeSplits(runner: ShrinkRunner): void {
  const { inputs, splitBytes } = runner.best;
  const longest = inputs.reduce((max, { bytes }) => Math.max(max, bytes.length), 0);
  if (longest > splitBytes) runner.improves({ splitBytes: longest });
}

function toChunks(inputs: readonly InputBytes[]): Chunk[] {
  const chunks = inputs.flatMap(({ bytes }, file) => toLines(bytes, file));
  const linesPerChunk = Math.ceil(chunks.length / MAX_CHUNKS);
  if (linesPerChunk <= 1) return chunks;
  const joined: Chunk[] = [];
  for (const [number, chunk] of chunks.entries()) {
    const last = joined.at(-1);
    if (number % linesPerChunk === 0 || last?.file !== chunk.file) joined.push(chunk);
    else joined[joined.length - 1] = { ...last, end: chunk.end };
  }
  return joined;
}

function toLines(bytes: Uint8Array, file: number): Chunk[] {
  const lines: Chunk[] = [];
  for (let start = 0; start < bytes.length;) {
    const newline = bytes.indexOf(LF, start);
    const end = newline < 0 ? bytes.length : newline + 1;
    lines.push({ file, start, end });
    start = end;
  }
  return lines;
}

/** Builds the input from the chunks. It drops empty files, but keeps one for each input of the job. */
function assemble(inputs: readonly InputBytes[], chunks: readonly Chunk[]): InputBytes[] {
  const covered = new Set(chunks.map(({ file }) => inputs[file]!.input));
  return inputs.flatMap(({ path, bytes, input }, file) => {
    const fileChunks = chunks.filter((chunk) => chunk.file === file);
    if (fileChunks.length === 0 && covered.has(input)) return [];
    covered.add(input);
    const kept = new Uint8Array(fileChunks.reduce((sum, { start, end }) => sum + end - start, 0));
    let at = 0;
    for (const { start, end } of fileChunks) {
      kept.set(bytes.subarray(start, end), at);
      at += end - start;
    }
    return [{ path, bytes: kept, ...(input !== undefined && { input }) }];
  });
}
