// The fold table for any fold. It keeps each accumulator as an object, estimates their memory, and
// lets values wait if the accumulators are large (see `waiting-values.ts`). It finds the memory
// that its estimates miss by watching the heap (see `heap-watch.ts`).
import { ByteWriter } from '../../bytes/byte-writer.ts';
import { builtInFoldName } from '../../fold/fold.ts';
import type { AnyJob } from '../../job/any-job.ts';
import { keyText } from '../position.ts';
import { estimateAccumulatorBytes, mayHideMemory } from './accumulator-size.ts';
import { cloneValue, isSelfContained, ValueCopier } from './clone-value.ts';
import { FoldGuard, sharedStartError } from './fold-guard.ts';
import {
  foldError,
  KEY_BYTES,
  KEYS_MAX,
  type AnyFold,
  type FoldTable,
  type TaskState,
} from './fold-table.ts';
import { HeapWatch } from './heap-watch.ts';
import { KeyBatch, KeyTable, SHORT_KEY_BYTES } from './key-table.ts';
import type { PairEncoder } from './pair-encoder.ts';
import type { EncodedPairs } from './pair-writer.ts';
import { TableMemory } from './table-memory.ts';
import { NUMBER_BYTES } from './value-size.ts';
import { WaitPolicy, type WaitingValues } from './waiting-values.ts';

/** The number of a key that has no accumulator yet. */
const NEW_KEY = -1;

type FoldFunctions = Readonly<Record<'start' | 'add', unknown>>;

/** Keys are numbered in order of first appearance. */
export class AccumulatorTable implements FoldTable {
  readonly #job: AnyJob;
  readonly #fold: AnyFold;
  /** The fold's functions as the client has analyzed them, before the task has started. */
  readonly #analyzed: FoldFunctions;
  readonly #encoder: PairEncoder;
  readonly #task: TaskState;
  readonly #hasTextKeys: boolean;
  readonly #keys = new KeyTable(NEW_KEY);
  /** Saves encoding a known primitive key, for codecs other than `text()`. */
  readonly #primitives = new Map<unknown, number>();
  readonly #shortKey = new KeyBatch(1);
  readonly #scratch = new ByteWriter();
  readonly #copier = new ValueCopier();
  /** The accumulator of each key. It is undefined while the key's values wait. */
  #accumulators: unknown[] = [];
  /** The waiting values of each key, or null if it has an accumulator. */
  #waitingValues: (WaitingValues | null)[] = [];
  #partitions: number[] = [];
  #offsets: number[] = []; // the first record of each key, for errors during `drain`
  #inputs: string[] = []; // and the file of that record
  /** The number of keys that have got their first value. */
  #keysWithValues = 0;
  readonly #memory = new TableMemory();
  readonly #policy: WaitPolicy;
  /** Checks for objects that accumulators share. Null for a built-in fold. */
  readonly #guard: FoldGuard | null;
  /** Null for a built-in fold, and on a host that does not measure its heap. */
  readonly #heap: HeapWatch | null;
  /** Present if the fold copies and measures what it keeps. */
  readonly #bytesOf: ((accumulator: unknown) => number) | undefined;

  constructor(job: AnyJob, fold: AnyFold, encoder: PairEncoder, task: TaskState) {
    this.#job = job;
    this.#bytesOf = job.combine.kind === 'fold' ? job.combine.bytesOf : undefined;
    const isTrusted = builtInFoldName(fold) !== null || this.#bytesOf !== undefined;
    this.#guard = isTrusted ? null : new FoldGuard(job, fold);
    this.#heap = isTrusted || task.heap === undefined ? null : new HeapWatch(task.heap);
    this.#policy = new WaitPolicy(task.mayValuesWait);
    this.#fold = fold;
    this.#analyzed = functionsOf(fold);
    this.#encoder = encoder;
    this.#task = task;
    this.#hasTextKeys = encoder.keyWire.name === 'text';
  }

  add(key: unknown, value: unknown): void {
    let known = NEW_KEY;
    if (!this.#hasTextKeys) known = isPrimitive(key) ? (this.#primitives.get(key) ?? known) : known;
    else if (typeof key === 'string' && this.#shortKey.setText(0, key)) known = this.#findShort();
    this.#addTo(known === NEW_KEY ? this.#numberOf(key) : known, value);
  }

  addRange(bytes: Uint8Array, start: number, end: number, value: unknown): void {
    const isShort = end - start <= SHORT_KEY_BYTES && this.#shortKey.setBytes(0, bytes, start, end);
    const known = isShort ? this.#findShort() : NEW_KEY;
    this.#addTo(known === NEW_KEY ? this.#numberOf(bytes.subarray(start, end)) : known, value);
  }

  finishWaiting(drain: () => void): void {
    if (this.#policy.isWaiting) drain();
    this.#policy.forbid();
  }

  isFull(bytes: number): boolean {
    const { count, keyBytes } = this.#keys;
    if (count >= KEYS_MAX) return true;
    const overhead = count * KEY_BYTES + keyBytes + this.#policy.logBytes;
    if (overhead + this.#memory.estimate > bytes && this.#measureIsFull(overhead, bytes))
      return true;
    const heap = this.#heap;
    return heap !== null && heap.isSuspicious(bytes) && this.#checkSuspicion(heap, overhead, bytes);
  }

  /**
   * Writes one pair per key, and empties the table. An error in encoding a pair names the key's
   * first record.
   */
  drain(pairs: EncodedPairs): void {
    const { position } = this.#task;
    const { input, offset, text } = position;
    this.#verifyStart();
    try {
      this.#guard?.verifyAll();
    } catch (cause) {
      throw foldError(this.#task, cause);
    }
    let hasFolded = false;
    this.#keys.drain((bytes, start, end, number) => {
      if (number === NEW_KEY) return; // the task has failed on this key
      position.input = this.#inputs[number] ?? input;
      position.offset = this.#offsets[number]!;
      position.text = () => keyText(this.#job, bytes, start, end);
      let accumulator = this.#accumulators[number];
      const waiting = this.#waitingValues[number];
      if (waiting) {
        accumulator = this.#foldWaiting(number, waiting);
        hasFolded = true;
      }
      pairs.writeEncoded(bytes, start, end, accumulator, this.#partitions[number]!);
    });
    Object.assign(position, { input, offset, text }); // the task may still be mapping
    if (hasFolded) this.#verifyStart();
    this.#primitives.clear();
    this.#accumulators = [];
    this.#waitingValues = [];
    this.#partitions = [];
    this.#offsets = [];
    this.#inputs = [];
    this.#keysWithValues = 0;
    this.#memory.noteDrain();
    // The client's verdict does not hold for a function that the job has put in the fold since.
    const { start, add } = functionsOf(this.#fold);
    if (start !== this.#analyzed.start || add !== this.#analyzed.add) this.#policy.forbid();
    this.#policy.noteDrain();
  }

  /** Measures all accumulators. `overhead` is the table's other memory, and `bytes` its limit. */
  #measureIsFull(overhead: number, bytes: number): boolean {
    let measured = 0;
    for (let number = 0; number < this.#accumulators.length; number++) {
      const waiting = this.#waitingValues[number];
      const size = waiting ? waiting.bytes : this.#sizeOf(this.#accumulators[number]);
      // Returning here keeps the old rate of growth. A lower rate would put off the next
      // measurement, and let the key's next accumulator grow larger than this one.
      if (!waiting && this.#memory.hasOutgrown(size, bytes)) return true;
      measured += size;
    }
    this.#memory.noteMeasurement(measured);
    // Closer to the limit, it would measure too often.
    return overhead + measured > bytes / 2;
  }

  #checkSuspicion(heap: HeapWatch, overhead: number, bytes: number): boolean {
    const isFull = this.#exceedsEstimate(heap, overhead, bytes);
    if (isFull) heap.noteFull();
    else heap.noteRoom();
    return isFull;
  }

  /**
   * Returns whether the table exceeds `bytes` although its estimate does not. If it has room, the
   * estimate stays as it is, so garbage has no effect on when a table of plain data drains.
   */
  #exceedsEstimate(heap: HeapWatch, overhead: number, bytes: number): boolean {
    let measured = overhead;
    for (const [number, accumulator] of this.#accumulators.entries())
      measured += this.#waitingValues[number]?.bytes ?? this.#sizeOf(accumulator);
    if (measured > bytes) return true;
    if (!this.#accumulators.some(mayHideMemory)) return false;
    const growth = heap.measureGrowth();
    if (growth <= bytes) return false;
    this.#policy.countHidden(growth - measured);
    return true;
  }

  #sizeOf(accumulator: unknown): number {
    return this.#bytesOf?.(accumulator) ?? estimateAccumulatorBytes(accumulator);
  }

  /** Any value since the last check may be at fault, so the error names no record. */
  #verifyStart(): void {
    if (this.#guard?.hasStartChanged()) throw this.#task.failures.recordForTask(sharedStartError());
  }

  #findShort(): number {
    const index = this.#keys.findInBatch(this.#shortKey, 0);
    return this.#keys.values[index]! | 0;
  }

  #addTo(number: number, value: unknown): void {
    if (this.#bytesOf === undefined) this.#addCopy(number, value);
    else this.#addMeasured(number, value, this.#bytesOf);
  }

  #addMeasured(number: number, value: unknown, bytesOf: (accumulator: unknown) => number): void {
    const before = this.#accumulators[number];
    const bytesBefore = bytesOf(before);
    try {
      this.#accumulators[number] = this.#fold.add(before, value);
    } catch (cause) {
      throw foldError(this.#task, cause);
    }
    this.#memory.noteChange(bytesOf(this.#accumulators[number]) - bytesBefore);
  }

  #addCopy(number: number, value: unknown): void {
    // Normalize -0, as encoding the value would.
    const copy = typeof value === 'number' ? (value === 0 ? 0 : value) : this.#copier.copy(value);
    const copyBytes = typeof value === 'number' ? NUMBER_BYTES : this.#copier.bytes;
    const waiting = this.#waitingValues[number];
    const isFirst = number >= this.#keysWithValues;
    if (isFirst) this.#keysWithValues = number + 1;
    if (!waiting) {
      this.#addAndEstimate(number, this.#accumulators[number], copy, copyBytes, isFirst);
    } else if (this.#policy.hasRoom(waiting) && isSelfContained(copy)) {
      const bytesBefore = waiting.bytes;
      waiting.add(copy, this.#task.position);
      this.#memory.noteChange(waiting.bytes - bytesBefore);
    } else {
      this.#memory.noteChange(-waiting.bytes);
      // The waiting values come from earlier records, so the current one is not to blame.
      this.#task.onRecord?.(null);
      const accumulator = this.#foldWaiting(number, waiting);
      this.#task.onRecord?.(this.#task.position.offset);
      this.#addAndEstimate(number, accumulator, copy, copyBytes, true);
    }
  }

  /** Folds a value into a key's accumulator. `isNew` says that its size has not been measured. */
  #addAndEstimate(
    number: number,
    before: unknown,
    value: unknown,
    valueBytes: number,
    isNew: boolean,
  ): void {
    const accumulator = this.#callAdd(before, value);
    this.#accumulators[number] = accumulator;
    if (typeof accumulator === 'number' || typeof accumulator === 'boolean') return;
    try {
      this.#policy.countValue(valueBytes);
      if (isNew) {
        // A new accumulator, such as a histogram, may be far larger than its first value.
        const accumulatorBytes = estimateAccumulatorBytes(accumulator);
        this.#memory.noteNewAccumulator(accumulatorBytes);
        this.#policy.countAccumulator(accumulatorBytes);
      } else {
        this.#memory.noteLaterValue(valueBytes);
      }
    } catch (cause) {
      throw foldError(this.#task, cause); // a getter has thrown
    }
  }

  /** Removes a key's waiting values from the table, and returns their accumulator. */
  #foldWaiting(number: number, values: WaitingValues): unknown {
    this.#waitingValues[number] = null;
    let accumulator = this.#callStart();
    values.replay(this.#task.position, (value) => {
      accumulator = this.#callAdd(accumulator, value);
    });
    return accumulator;
  }

  #callStart(): unknown {
    try {
      return this.#fold.start();
    } catch (cause) {
      throw foldError(this.#task, cause);
    }
  }

  #callAdd(accumulator: unknown, value: unknown): unknown {
    const guard = this.#guard;
    try {
      return guard === null ? this.#fold.add(accumulator, value) : guard.add(accumulator, value);
    } catch (cause) {
      throw foldError(this.#task, cause);
    }
  }

  /** Returns the number of a key by encoding it, and starts an accumulator if the key is new. */
  #numberOf(key: unknown): number {
    const keys = this.#keys;
    const scratch = this.#scratch;
    scratch.length = 0;
    this.#encoder.writeKey(scratch, key);
    const index = keys.find(scratch);
    if (keys.values[index] !== NEW_KEY) return keys.values[index]! | 0;
    const number = this.#accumulators.length;
    this.#partitions[number] = this.#encoder.partitionOf(key, scratch.bytes, 0, scratch.length);
    this.#offsets[number] = this.#task.position.offset;
    this.#inputs[number] = this.#task.position.input;
    const waiting = this.#policy.isWaiting ? this.#policy.createValues() : null;
    const accumulator = waiting ? undefined : this.#callStart();
    this.#accumulators.push(accumulator);
    this.#waitingValues.push(waiting);
    // The accumulator of a custom fold is first measured after its first value.
    this.#memory.noteChange(waiting?.bytes ?? this.#bytesOf?.(accumulator) ?? 0);
    if (!this.#hasTextKeys && isPrimitive(key)) this.#primitives.set(cloneValue(key), number);
    return (keys.values[index] = number);
  }
}

function functionsOf({ start, add }: FoldFunctions): FoldFunctions {
  return { start, add };
}

/** Objects skip the Map lookup, which would be slow and could only match by identity. */
function isPrimitive(key: unknown): boolean {
  return typeof key !== 'object' || key === null;
}
