/**
 * Shrinking passes over the input: they remove records and merge splits.
 *
 * A pass proposes smaller inputs for a failing run, and the runner keeps those that still fail in
 * the same way. A piece is the unit of removal: one record, or a whole file if its format cannot be
 * cut.
 */
import type { InputBytes, RecordRef } from '@lisping/core';
import type { KeyGroup } from '../../oracle/oracle.ts';
import { ddmin } from '../../faults/shrink/ddmin.ts';
import type { Piece } from './input-pieces.ts';
import type { ShrinkRunner } from './runner.ts';

/** Inputs with more pieces than this are shrunk in chunks of several pieces. */
const MAX_CHUNKS = 20_000;

/** Tries the record named by the error on its own, so that the result and the error agree. */
export function keepOnlyRecord(runner: ShrinkRunner, { input, offset }: RecordRef): void {
  const { inputs } = runner.best;
  const pieces = runner.inputPieces();
  const named = pieces.holding((file) => new Set(inputs[file]?.path === input ? [offset] : []));
  if (named.length > 0) tryInputs(runner, pieces.assemble(named));
}

/**
 * Halves the set of keys while the failure remains, and keeps all records of each key together.
 * Removing records blindly would separate the two sides of a join. Each step halves the keys, so
 * there are few runs, and they are not charged to the budget.
 */
export function removeKeyGroups(runner: ShrinkRunner): void {
  const { best } = runner;
  const { inputs } = best;
  const pieces = runner.inputPieces();
  const holding = (groups: readonly KeyGroup[]): Set<Piece> => {
    const starts = startsIn(inputs, groups);
    return new Set(pieces.holding((file) => starts[file]!));
  };
  let groups = runner.recordsByKey();
  const emitting = holding(groups);
  const keep = (kept: typeof groups): boolean => {
    const wanted = holding(kept);
    // A record that emits nothing belongs to no key. It is kept if the record before it is, or if
    // it starts its file.
    let isKept = true;
    const remaining = pieces.all.filter((piece, index) => {
      if (piece.file !== pieces.all[index - 1]?.file) isKept = true;
      if (emitting.has(piece)) isKept = wanted.has(piece);
      return isKept;
    });
    const candidate = { ...best, inputs: pieces.assemble(remaining) };
    if (candidate.inputs === inputs) return true;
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

/** Removes the records and files that the failure does not need. */
export function removeRecords(runner: ShrinkRunner): void {
  const pieces = runner.inputPieces();
  ddmin(
    toChunks(pieces.all),
    (kept) => !runner.exhausted && tryInputs(runner, pieces.assemble(kept.flat())),
  );
}

/** Whether the failure remains with these inputs, which then become the best case's. */
function tryInputs(runner: ShrinkRunner, inputs: readonly InputBytes[]): boolean {
  return inputs === runner.best.inputs || runner.improves({ inputs });
}

/** Tries one split per file. */
export function mergeSplits(runner: ShrinkRunner): void {
  const { inputs, splitBytes } = runner.best;
  const longest = inputs.reduce((max, { bytes }) => Math.max(max, bytes.length), 0);
  if (longest > splitBytes) runner.improves({ splitBytes: longest });
}

function toChunks(pieces: readonly Piece[]): Piece[][] {
  const size = Math.ceil(pieces.length / MAX_CHUNKS);
  const chunks: Piece[][] = [];
  for (let at = 0; at < pieces.length; at += size) chunks.push(pieces.slice(at, at + size));
  return chunks;
}
