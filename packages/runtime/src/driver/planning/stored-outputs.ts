// The output that a pass stores for later passes.
import { partName, passName, recordsWritten, statisticsOf } from '@lisping/core';
import type { FileRef } from '@lisping/storage/io';
import type { PassResult } from '../engine.ts';

/** The output of an intermediate pass. */
export interface Stored extends Pick<PassResult, 'discard'> {
  /** The number of passes that ran before the pass that wrote this output. */
  readonly step: number;
  readonly files: readonly FileRef[];
  readonly records: number;
  /** The memory that the rows would take in a broadcast table, if the pass has measured it. */
  readonly tableBytes: number | undefined;
}

/** Describes the output of an intermediate pass that has run after `step` others. */
export function storedOutput(step: number, result: PassResult): Stored {
  const { parts, counters, isPartial = false, discard } = result;
  // Normalize the path and omit the block size, so that every engine names and splits the parts the
  // same way.
  const files = (parts ?? []).map(({ file: { location, size, version } }, task) => {
    return { path: `${passName(step)}/${partName(task)}`, location, size, version };
  });
  const records = recordsWritten(counters);
  const measured = files.every(({ size }) => size === 0) ? 0 : statisticsOf(counters).tableBytes;
  return {
    step,
    files,
    records,
    tableBytes: isPartial ? undefined : measured,
    ...(discard && { discard }),
  };
}

/** The latest output of each pass, and the older ones that have not been deleted yet. */
export class StoredOutputs {
  readonly #latest = new Map<number, Stored>();
  readonly #undeleted = new Set<Stored>();

  latest(pass: number): Stored | undefined {
    return this.#latest.get(pass);
  }

  /**
   * Sets or removes the latest output of a pass. The files of the previous one remain until
   * `discardExcept`.
   */
  set(pass: number, output: Stored | undefined): void {
    if (output === undefined) {
      this.#latest.delete(pass);
    } else {
      this.#latest.set(pass, output);
      this.#undeleted.add(output);
    }
  }

  async discardExcept(needed: readonly Stored[]): Promise<void> {
    for (const stored of this.#undeleted) {
      if (needed.includes(stored)) continue;
      this.#undeleted.delete(stored);
      await stored.discard?.();
    }
  }
}
