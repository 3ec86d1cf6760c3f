// Decides how many reduce tasks a pass of a dataset gets, and so how many parts an output has.
//
// A pass gets one reduce task per 256 MiB that it is estimated to shuffle. A small output gets
// smaller parts, so that several cores have work. For example, outputs of 200 MiB, 2 GiB and 10 GiB
// get 4, 16 and 40 parts. A large one gets larger parts: 500 GiB give 1,000 parts, and 2 TiB give
// 2,048.
//
// The number of parts is visible, so it must not depend on the host. The bytes of intermediate
// output do depend on it, and on the optimizer, so an output is sized only by input bytes and by
// row counts. A selective filter or join directly before an output can therefore still give many
// small parts. Without Hadoop's counters, an output may get more parts than on another host.
import {
  LispingError,
  compressionOf,
  isDefaultInput,
  type InputOutline,
  type PassOutline,
  type ProgramOutline,
  type SampleSize,
} from '@lisping/core';
import type { FileRef } from '@lisping/storage/io';
import { inputFilesOf, type ReadRequest } from '../inputs/inputs.ts';
import type { RunSettings } from '../settings.ts';

/** What the user asked for. */
interface SizeRequest extends ReadRequest {
  readonly settings: RunSettings;
}

/** A pass of a dataset gets one reduce task per this many shuffled bytes. */
const TASK_BYTES = 256 * 1024 * 1024;
/**
 * Beyond `count`, reduce tasks grow instead of their number, since each fetches a segment from
 * every map task. Only an output gets more, once its parts have reached `partBytes`.
 */
const MANY_TASKS = { count: 1000, partBytes: 1024 ** 3 } as const;
/**
 * A small output gets at least one part per `bytes`, up to `countMax` parts, so that its pass uses
 * several cores.
 */
const SMALL_PARTS = { bytes: 64 * 1024 * 1024, countMax: 16 } as const;
/** The assumed ratio of a compressed text file's decompressed size to its size on disk. */
const COMPRESSION_RATIO = 4;
/**
 * The assumed size of an encoded row, for estimating bytes from a row count, or a row count from
 * bytes.
 */
const ROW_BYTES = { min: 32, typical: 100, max: 4096 } as const;
/**
 * The most parts that an aggregate writes on the basis of an estimate. The size of its input says
 * little about the number of groups, so a larger aggregate first stores its groups, and the parts
 * are then chosen from their count.
 */
const UNCOUNTED_PARTS_MAX = 16;
/**
 * Keys to sample per part. With 100, the largest of a few thousand parts is about 1.4 times the
 * mean.
 */
const SAMPLE_KEYS_PER_PART = 100;
/**
 * The bounds for the length of a sampled key. Longer keys distinguish more rows, but every map task
 * sends hundreds of keys to a single reduce task. So the length is `ofAllTasks` divided by the
 * number of tasks, from `min` to `max`.
 */
const SAMPLE_KEY_LENGTH = { min: 256, max: 4096, ofAllTasks: 2 ** 19 } as const;

/**
 * Checks that `--parts` is used only with a dataset.
 *
 * @throws `LISPING_E_USAGE` if `--parts` is given for a job or a pipeline.
 */
export function assertPartsApply({ passes }: ProgramOutline, { parts }: RunSettings): void {
  if (parts === null || passes.every((pass) => pass.independentOfSplits)) return;
  throw new LispingError('LISPING_E_USAGE', 'Cannot use --parts: it applies only to datasets', {
    hint: 'A job() writes one part for each reduce task. Pass `--reduces` instead.',
  });
}

/** Returns the number of reduce tasks for the files that a pass reads. */
export function reducesFor(
  outline: PassOutline,
  files: readonly (FileRef & { readonly input: number })[],
): number {
  const bytes = files.map((file) => shuffledBytes(outline, outline.inputs[file.input], file));
  return Math.min(tasksFor(bytes.reduce((sum, each) => sum + each, 0)), MANY_TASKS.count);
}

function tasksFor(bytes: number): number {
  return Math.max(1, Math.ceil(bytes / TASK_BYTES));
}

function partsFor(bytes: number): number {
  // Most machines have a power of two of cores. On two cores, the last of three tasks would run
  // alone.
  const powerOfTwo = 2 ** Math.ceil(Math.log2(Math.max(1, bytes / SMALL_PARTS.bytes)));
  const smallParts = Math.min(powerOfTwo, SMALL_PARTS.countMax);
  const largeParts = Math.ceil(bytes / MANY_TASKS.partBytes);
  return Math.max(smallParts, Math.min(tasksFor(bytes), MANY_TASKS.count), largeParts);
}

/**
 * Estimates the bytes that a pass shuffles for one input file. If the pass has a combiner, the
 * growth from decompression and the savings from combining are assumed to cancel out.
 */
function shuffledBytes(
  { hasCombine }: PassOutline,
  input: InputOutline | undefined,
  { path, size }: FileRef,
): number {
  if (hasCombine) return size;
  return size * (compressionOf(path) === null ? (input?.compressionRatio ?? 1) : COMPRESSION_RATIO);
}

interface Estimate {
  readonly bytes: number;
  readonly rows: number;
}

/**
 * Chooses the number of parts of each output. The output must be the same bytes on every engine,
 * with any join strategy, and with or without the optimizer. So the sizer uses only statistics that
 * depend on none of these: the input size, and the row counts of passes other than the joins whose
 * strategy the driver chooses.
 */
export class OutputSizer {
  readonly #request: SizeRequest;
  /** The estimated output of each intermediate pass, by its index. */
  readonly #stored = new Map<number, Estimate>();

  constructor(request: SizeRequest) {
    this.#request = request;
  }

  /**
   * Records the size of an intermediate pass's output. `rows` is undefined if the pass did not run
   * or count its rows.
   */
  notePass(outline: PassOutline, rows: number | undefined): void {
    const received = this.#estimate(outline);
    if (rows === undefined || outline.join !== undefined) {
      this.#stored.set(outline.index, received);
    } else {
      const bytes = Math.min(Math.max(received.bytes, rows * ROW_BYTES.min), rows * ROW_BYTES.max);
      this.#stored.set(outline.index, { bytes, rows });
    }
  }

  /**
   * Returns the number of parts of an output, given the pass that writes it or that pass's
   * `sample`.
   */
  partsOf(outline: PassOutline): number {
    const { parts, reduces } = this.#request.settings;
    return parts ?? reduces ?? partsFor(this.#estimate(outline).bytes);
  }

  /** Estimates the bytes that a pass reads, in the same way on every host. */
  inputBytesOf(outline: PassOutline): number {
    return this.#estimate(outline).bytes;
  }

  /** Returns true if an output needs one more shuffle to get the right number of parts. */
  needsFinalShuffle(outline: PassOutline): boolean {
    const { parts, reduces } = this.#request.settings;
    if (!outline.hasReduce) return parts !== null;
    return (parts ?? reduces) === null && this.partsOf(outline) > UNCOUNTED_PARTS_MAX;
  }

  /**
   * Returns how many keys, and of what length, the pass `sample` collects to find the part
   * boundaries of a sort.
   */
  sampleSizeOf(sample: PassOutline): SampleSize {
    const { bytes, rows } = this.#estimate(sample);
    const parts = this.partsOf(sample);
    const keys = SAMPLE_KEYS_PER_PART * parts;
    const { min, max, ofAllTasks } = SAMPLE_KEY_LENGTH;
    const share = Math.floor(ofAllTasks / Math.max(parts, tasksFor(bytes)));
    return {
      keys,
      rate: Math.min(1, keys / rows),
      keyLength: Math.min(Math.max(share, min), max),
    };
  }

  /**
   * Estimates the size of a pass's input. A loop variable is assumed to keep the size of its
   * initial value.
   */
  #estimate(outline: PassOutline): Estimate {
    const estimates = outline.inputs.filter(isDefaultInput).map((input): Estimate => {
      const { origin } = input;
      if (origin?.pass !== undefined) return this.#stored.get(origin.pass) ?? { bytes: 0, rows: 0 };
      const files = origin === null ? [] : inputFilesOf(origin, this.#request);
      const bytes = files.reduce((sum, file) => sum + shuffledBytes(outline, input, file), 0);
      return { bytes, rows: bytes / ROW_BYTES.typical };
    });
    return estimates.reduce((a, b) => ({ bytes: a.bytes + b.bytes, rows: a.rows + b.rows }), {
      bytes: 0,
      rows: 0,
    });
  }
}
