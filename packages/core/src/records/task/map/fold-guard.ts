// Detects an accumulator that shares an object with `map` or with another key.
//
// For example, `start: () => shared` would give all keys one array to push to. To see such a
// change, the guard encodes each accumulator when the fold returns it, and compares that encoding
// at the accumulator's next use. That is slow, so it is done only for a task's first values.
//
// A shared array may also change only on a rare value, such as an error. So the guard keeps one
// accumulator from `start` to which nothing is added, and which must therefore never change. The
// table has it checked at each drain. Comparing with a later call of `start` would not do, since a
// correct `start` may read the clock.
import { ByteWriter } from '../../bytes/byte-writer.ts';
import { compareRanges } from '../../bytes/compare.ts';
import { writeUtf8 } from '../../bytes/utf8-encode.ts';
import { wireOf, writeValue } from '../../codec/wire.ts';
import { LispingError } from '../../errors/lisping-error.ts';
import type { FoldDefinition } from '../../fold/fold.ts';
import type { AnyJob } from '../../job/any-job.ts';
import { isDate } from '../../rows/row.ts';

const VALUES_CHECKED = 16;
/** Deeper parts of an empty accumulator are not compared. */
const DEPTH_MAX = 8;

/** Returns the error for a `start` whose accumulators share an object that has changed. */
export function sharedStartError(): LispingError {
  const message = "The fold's start() returns a shared object, which its add() modifies";
  const hint =
    'Create the whole accumulator in start(), as in `start: () => ({ total: 0, items: [] })`.';
  return new LispingError('LISPING_E_FOLD_SHARED', message, { hint });
}

/** Calls a fold, and throws `LISPING_E_FOLD_SHARED` if an accumulator changes between its calls. */
export class FoldGuard {
  readonly #job: AnyJob;
  readonly #fold: FoldDefinition<unknown, unknown>;
  /** The encoding of each accumulator that is an object, as the fold last returned it. */
  readonly #encodings = new Map<unknown, Uint8Array | null>();
  /** The accumulator that gets no values. Null before the first value, or if it is no object. */
  #unused: { readonly accumulator: unknown; readonly snapshot: Uint8Array } | null = null;
  #left = VALUES_CHECKED;

  constructor(job: AnyJob, fold: FoldDefinition<unknown, unknown>) {
    this.#job = job;
    this.#fold = fold;
  }

  add(accumulator: unknown, value: unknown): unknown {
    return this.#left === 0
      ? this.#fold.add(accumulator, value)
      : this.#addChecked(accumulator, value);
  }

  /** Verifies the accumulators of the first values, unless that has been done. */
  verifyAll(): void {
    for (const accumulator of this.#encodings.keys()) this.#verify(accumulator);
    this.#encodings.clear();
  }

  /** Returns whether an object that the results of `start` share has been modified. */
  hasStartChanged(): boolean {
    const unused = this.#unused;
    return unused !== null && !areEqual(unused.snapshot, this.#snapshot(unused.accumulator));
  }

  #addChecked(accumulator: unknown, value: unknown): unknown {
    // The first accumulator comes from `start`, so it tells whether `start` returns objects.
    if (this.#left === VALUES_CHECKED && typeof accumulator === 'object') {
      const unused = this.#fold.start();
      this.#unused = { accumulator: unused, snapshot: this.#snapshot(unused) };
    }
    this.#verify(accumulator);
    this.#encodings.delete(accumulator);
    const result = this.#fold.add(accumulator, value);
    if (typeof result === 'object') this.#encodings.set(result, this.#encode(result));
    if (this.hasStartChanged()) throw sharedStartError();
    if (--this.#left === 0) this.verifyAll();
    return result;
  }

  #verify(accumulator: unknown): void {
    const before = this.#encodings.get(accumulator);
    if (before === undefined || areEqual(before, this.#encode(accumulator))) return;
    const message = 'An object that the fold retains was modified after it had been emitted';
    throw new LispingError('LISPING_E_FOLD_SHARED', message);
  }

  /**
   * Returns bytes that change if an empty accumulator does. The codec may reject an empty one, as
   * JSON does `{ min: Infinity, errors: [] }`. It then returns the raw contents.
   */
  #snapshot(accumulator: unknown): Uint8Array {
    const encoded = this.#encode(accumulator);
    if (encoded !== null) return encoded;
    const out = new ByteWriter();
    writeContents(out, accumulator, new Set(), 0);
    return out.bytes.subarray(0, out.length);
  }

  /** Returns null if the codec rejects the accumulator. */
  #encode(accumulator: unknown): Uint8Array | null {
    const out = new ByteWriter();
    try {
      writeValue(out, wireOf(this.#job.value), accumulator);
    } catch {
      return null;
    }
    return out.bytes.subarray(0, out.length);
  }
}

/**
 * Writes the elements and the data properties of a value, and skips the objects that are `written`
 * already. It calls no getter, which may throw.
 */
function writeContents(out: ByteWriter, value: unknown, written: Set<object>, depth: number): void {
  if (typeof value !== 'object' || value === null) return writeUtf8(out, `${String(value)},`);
  if (depth === DEPTH_MAX || written.has(value)) return;
  written.add(value);
  if (ArrayBuffer.isView(value))
    return out.writeBytes(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
  writeUtf8(out, '[');
  if (Array.isArray(value) || value instanceof Set || value instanceof Map) {
    for (const element of value) writeContents(out, element, written, depth + 1);
  } else if (isDate(value)) {
    writeContents(out, value.getTime(), written, depth + 1);
  } else {
    for (const [name, property] of Object.entries(Object.getOwnPropertyDescriptors(value))) {
      writeUtf8(out, `${name}:`);
      writeContents(out, property.value, written, depth + 1);
    }
  }
  writeUtf8(out, ']');
}

function areEqual(a: Uint8Array | null, b: Uint8Array | null): boolean {
  if (a === null || b === null) return a === b;
  return compareRanges(a, 0, a.length, b, 0, b.length) === 0;
}
