// Copies lines into slabs, so that a job may retain them without an allocation per line. Slabs are
// small, because one retained line keeps its whole slab alive.
import { copyOf } from '@lisping/core';

const SLAB_BYTES = 16 * 1024;

/** Receives a copy of complete lines and their start in the source. Returns false to stop. */
export type OnSlab = (slab: Uint8Array, start: number) => boolean;

/**
 * Copies the complete lines in `bytes[from, to)` slab by slab. A slab ends after a `terminator` or
 * at `to`, and exceeds `SLAB_BYTES` only for a longer line. Returns false if `onSlab` stopped it.
 */
export function forEachSlab(
  bytes: Uint8Array,
  from: number,
  to: number,
  terminator: number,
  onSlab: OnSlab,
): boolean {
  for (let at = from; at < to;) {
    const end = slabEnd(bytes, at, to, terminator);
    if (!onSlab(copyOf(bytes, at, end), at)) return false;
    at = end;
  }
  return true;
}

function slabEnd(bytes: Uint8Array, at: number, to: number, terminator: number): number {
  if (to - at <= SLAB_BYTES) return to;
  const last = bytes.lastIndexOf(terminator, at + SLAB_BYTES - 1);
  if (last >= at) return last + 1;
  const next = bytes.indexOf(terminator, at);
  return next < 0 || next >= to ? to : next + 1;
}
