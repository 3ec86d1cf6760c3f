// Detects an accumulator that shares an object with `map` or with another key. The mistake shows at
// once, so only a task's first values are checked.
//
// For example, `start: () => shared` would give all keys one array to push to. To see such a
// change, the guard encodes each accumulator when the fold returns it, and compares that encoding
// at the accumulator's next use.
import { ByteWriter } from '../../bytes/byte-writer.ts';
import { decodeUtf8 } from '../../bytes/utf8-decode.ts';
import { wireOf, writeValue } from '../../codec/wire.ts';
import { LispingError } from '../../errors/lisping-error.ts';
import type { FoldDefinition } from '../../fold/fold.ts';
import type { AnyJob } from '../../job/any-job.ts';

const VALUES_CHECKED = 16;

/** Calls a fold, and throws `LISPING_E_FOLD_SHARED` if an accumulator changes between its calls. */
export class FoldGuard {
  readonly #job: AnyJob;
  readonly #fold: FoldDefinition<unknown, unknown>;
  /** The encoding of each accumulator that is an object, as the fold last returned it. */
  readonly #encodings = new Map<unknown, string | null>();
  /** The encoding of what `start` returns, or undefined before the first value. */
  #empty: string | null | undefined;
  #left = VALUES_CHECKED;

  constructor(job: AnyJob, fold: FoldDefinition<unknown, unknown>) {
    this.#job = job;
    this.#fold = fold;
  }

  get isDone(): boolean {
    return this.#left === 0;
  }

  add(accumulator: unknown, value: unknown): unknown {
    const isFirst = this.#empty === undefined;
    if (isFirst) this.#empty = this.#encode(accumulator); // the first one comes from `start`
    this.#verify(accumulator);
    this.#encodings.delete(accumulator);
    const result = this.#fold.add(accumulator, value);
    if (typeof result === 'object') this.#encodings.set(result, this.#encode(result));
    if (typeof accumulator === 'object' && this.#encode(this.#fold.start()) !== this.#empty) {
      const message = "The fold's start() returns a shared object, which its add() modifies";
      const hint =
        'Create the whole accumulator in start(), as in `start: () => ({ total: 0, items: [] })`.';
      throw new LispingError('LISPING_E_FOLD_SHARED', message, { hint });
    }
    if (--this.#left === 0) this.verifyAll();
    return result;
  }

  verifyAll(): void {
    for (const accumulator of this.#encodings.keys()) this.#verify(accumulator);
    this.#encodings.clear();
  }

  #verify(accumulator: unknown): void {
    const before = this.#encodings.get(accumulator);
    if (before === undefined || before === this.#encode(accumulator)) return;
    const message = 'An object that the fold retains was modified after it had been emitted';
    throw new LispingError('LISPING_E_FOLD_SHARED', message);
  }

  /** Returns null if the codec rejects it, as it may an empty accumulator. */
  #encode(accumulator: unknown): string | null {
    const out = new ByteWriter();
    try {
      writeValue(out, wireOf(this.#job.value), accumulator);
    } catch {
      return null;
    }
    return decodeUtf8(out.bytes, 0, out.length);
  }
}
