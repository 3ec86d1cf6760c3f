// Applies a job's codecs and partitioner to emitted pairs, and reports their errors as task
// failures.
import type { ByteWriter } from '../../bytes/byte-writer.ts';
import type { Wire } from '../../codec/codec.ts';
import { wireOf, writeValue } from '../../codec/wire.ts';
import { missingKeyError } from '../../errors/invalid-value.ts';
import type { AnyJob } from '../../job/any-job.ts';
import type { FailureTracker } from '../failure-tracker.ts';
import { createPartitioner, type Partitioner } from './partitioner.ts';

/** Encodes the keys and values of one task. */
export class PairEncoder {
  readonly keyWire: Wire;
  readonly sortValues: boolean;
  /** True if keys can stay byte ranges: the key codec is `bytes()` and there is no `partition`. */
  readonly takesRanges: boolean;
  readonly partitionOf: Partitioner;
  readonly #valueWire: Wire;
  readonly #failures: FailureTracker;

  constructor(job: AnyJob, reduces: number, failures: FailureTracker) {
    this.keyWire = wireOf(job.key);
    this.sortValues = job.sortValues;
    this.takesRanges = this.keyWire.putKeyRange !== undefined && job.partition === null;
    this.partitionOf = createPartitioner(job, reduces, failures);
    this.#valueWire = wireOf(job.value);
    this.#failures = failures;
  }

  /** Appends an encoded key. */
  writeKey(out: ByteWriter, key: unknown): void {
    try {
      if (key === undefined) throw missingKeyError();
      this.keyWire.write(out, key, 'key');
    } catch (cause) {
      throw this.#failures.encodingFailed('key', cause);
    }
  }

  /** Appends a key given as a byte range. Requires `takesRanges`. */
  writeKeyRange(out: ByteWriter, bytes: Uint8Array, start: number, end: number): void {
    out.reserve(end - start);
    out.length = this.putKeyRange(bytes, start, end, out.bytes, out.length);
  }

  /** Like `writeKeyRange`, for a target that already has room. Returns the end position. */
  putKeyRange(
    source: Uint8Array,
    start: number,
    end: number,
    target: Uint8Array,
    at: number,
  ): number {
    try {
      return this.keyWire.putKeyRange!(source, start, end, target, at);
    } catch (cause) {
      throw this.#failures.encodingFailed('key', cause);
    }
  }

  /** Appends an encoded value. */
  writeValue(out: ByteWriter, value: unknown): void {
    try {
      writeValue(out, this.#valueWire, value);
    } catch (cause) {
      throw this.#failures.encodingFailed('value', cause);
    }
  }
}
