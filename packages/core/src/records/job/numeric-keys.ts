// A job without `map` shuffles keys with their types, so 1 and 1n would be two keys. These
// functions send equal keys to one reduce task, where they are adjacent, and fail the job there.
import { ByteWriter } from '../bytes/byte-writer.ts';
import { hashKey, partitionOfHash } from '../bytes/hash.ts';
import { decodeUtf8 } from '../bytes/native-text.ts';
import { LispingError } from '../errors/lisping-error.ts';
import { writeKey } from '../rows/key-writer.ts';
import type { AnyJob } from './any-job.ts';

type Reduce = NonNullable<AnyJob['reduce']>;

/** Returns Hadoop's partitioner for keys of `TYPED_KEYS`, except that it ignores numeric types. */
export function partitionByValue(sortValues: boolean): NonNullable<AnyJob['partition']> {
  const out = new ByteWriter();
  const seed = sortValues ? 0 : 1; // see `createPartitioner`
  return (key, partitions) => {
    out.length = 0;
    writeKey(out, key);
    return partitionOfHash(hashKey(out.bytes, 0, out.length, seed), partitions);
  };
}

/**
 * Returns a `reduce` that throws `LISPING_E_KEY` for a key that equals the previous one by value.
 */
export function rejectingEqualKeys(reduce: Reduce): Reduce {
  const previousKeys = new WeakMap<object, string>(); // by the context of each task
  const out = new ByteWriter();
  return (key, values, emit, context) => {
    out.length = 0;
    writeKey(out, key);
    const encoded = decodeUtf8(out.bytes, 0, out.length);
    if (previousKeys.get(context) === encoded) {
      const message =
        'The previous job emitted this key with two numeric types, such as a number and a bigint';
      const hint = 'Convert the keys to one type there, with BigInt(), Number() or decimal().';
      throw new LispingError('LISPING_E_KEY', message, { hint });
    }
    previousKeys.set(context, encoded);
    return reduce(key, values, emit, context);
  };
}
