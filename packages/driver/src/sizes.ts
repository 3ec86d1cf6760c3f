// Decides how many reduce tasks a pass of a dataset gets, and so how many parts an output has (ADR 71).
import {
  LispingError,
  compressionOf,
  isDefaultInput,
  type InputOutline,
  type PassOutline,
  type ProgramOutline,
  type SampleSize,
} from '@lisping/core';
import type { FileRef } from '@lisping/io';
import type { ResolvedInputs } from './inputs.ts';
import type { RunSettings } from './settings.ts';

/** What the user asked for. */
interface SizeRequest {
  readonly inputs: Pick<ResolvedInputs, 'files'>;
  readonly settings: RunSettings;
}

/** A pass of a dataset gets a reduce task for each of these. */
const TASK_BYTES = 256 * 1024 * 1024;
/** A small output gets smaller parts, up to this count, so that its pass uses several cores. */
const SMALL_PARTS = { bytes: 64 * 1024 * 1024, countMax: 16 } as const;
/** How much larger a compressed text file is when it has been read. */
const COMPRESSION_RATIO = 4;
/** The bytes of an encoded row, if only the number of rows or only their size is known. */
const ROW_BYTES = { min: 32, typical: 100, max: 4096 } as const;
/** An aggregate that would write more parts than these first stores its groups, so that they can be counted. */
const UNCOUNTED_PARTS_MAX = 16;
/** With these, the largest of some thousand parts has about 1.4 times its share. */
const SAMPLE_KEYS_PER_PART = 100;
/** Longer keys tell more rows apart. Every task sends some hundred to one reducer, so a large sort gets shorter ones. */
const SAMPLE_KEY_LENGTH = { min: 256, max: 4096, ofAllTasks: 2 ** 19 } as const;

/** @throws `LISPING_E_USAGE` if `--parts` is given for a program that is no dataset. */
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
  return tasksFor(bytes.reduce((sum, each) => sum + each, 0));
}

function tasksFor(bytes: number): number {
  return Math.max(1, Math.ceil(bytes / TASK_BYTES));
}

function partsFor(bytes: number): number {
  const smallParts = Math.min(Math.ceil(bytes / SMALL_PARTS.bytes), SMALL_PARTS.countMax);
  return Math.max(smallParts, tasksFor(bytes));
}

/** Decompression makes rows larger. If the pass combines them, the two effects are assumed to cancel out. */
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
 * Sizes the outputs of a run. It uses only figures that are the same on every host, under every strategy of a
 * join, and without the optimizer: the bytes of the input, and the rows of passes other than such joins.
 */
export class OutputSizer {
  readonly #request: SizeRequest;
  readonly #stored = new Map<number, Estimate>();

  constructor(request: SizeRequest) {
    this.#request = request;
  }

  /** Notes an intermediate pass. `rows` is the number that it has written, if it has run and counted them. */
  notePass(outline: PassOutline, rows: number | undefined): void {
    const received = this.#estimate(outline);
    if (rows === undefined || outline.join !== undefined) {
      this.#stored.set(outline.index, received);
    } else {
      const bytes = Math.min(Math.max(received.bytes, rows * ROW_BYTES.min), rows * ROW_BYTES.max);
      this.#stored.set(outline.index, { bytes, rows });
    }
  }

  /** Returns the number of parts of an output, given its pass or the sample for that. */
  partsOf(outline: PassOutline): number {
    const { parts, reduces } = this.#request.settings;
    return parts ?? reduces ?? partsFor(this.#estimate(outline).bytes);
  }

  /** Whether an output gets the right number of parts only from one more shuffle. */
  needsFinalShuffle(outline: PassOutline): boolean {
    const { parts, reduces } = this.#request.settings;
    if (!outline.hasReduce) return parts !== null;
    return (parts ?? reduces) === null && this.partsOf(outline) > UNCOUNTED_PARTS_MAX;
  }

  sampleSizeOf(sample: PassOutline): SampleSize {
    const { bytes, rows } = this.#estimate(sample);
    const parts = this.partsOf(sample);
    const keys = SAMPLE_KEYS_PER_PART * parts;
    const { min, max, ofAllTasks } = SAMPLE_KEY_LENGTH;
    const share = Math.floor(ofAllTasks / Math.max(parts, tasksFor(bytes)));
    return { keys, rate: Math.min(1, keys / rows), keyLength: Math.min(Math.max(share, min), max) };
  }

  /** Estimates the rows that reach a pass. The rows of a loop count as those of its first round. */
  #estimate(outline: PassOutline): Estimate {
    const estimates = outline.inputs.filter(isDefaultInput).map((input): Estimate => {
      const { origin } = input;
      if (origin?.pass !== undefined) return this.#stored.get(origin.pass) ?? { bytes: 0, rows: 0 };
      const files = origin === null ? [] : (this.#request.inputs.files.get(origin.input) ?? []);
      const bytes = files.reduce((sum, file) => sum + shuffledBytes(outline, input, file), 0);
      return { bytes, rows: bytes / ROW_BYTES.typical };
    });
    return estimates.reduce((a, b) => ({ bytes: a.bytes + b.bytes, rows: a.rows + b.rows }), {
      bytes: 0,
      rows: 0,
    });
  }
}
