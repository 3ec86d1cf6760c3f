// The `context` argument of a job's functions.
import type { WarningKind } from '../errors/warnings.ts';
import type { FileBase } from '../input/table-file.ts';

/** The location of the record being mapped. */
export interface InputPosition {
  /** The path of the input file. */
  readonly file: string;
  /**
   * The record's byte offset in the file, or its index in the job's `source`. In a binary format,
   * the records of a block divide its bytes equally, so an offset is unique but may have a
   * fraction.
   */
  readonly offset: number;
}

/** Information and services for the running task. The last argument of `reduce` and `combine`. */
export interface Context {
  /** The task's number, starting at 0. Map and reduce tasks are numbered separately. */
  readonly task: number;
  /** The attempt's number, starting at 0. Output that depends on it is not reproducible. */
  readonly attempt: number;
  /**
   * Adds the integer `n` (default 1) to a counter. Only committed attempts count toward the total.
   *
   * @throws `LISPING_E_COUNTER` if `n` is not an integer, or if `name` is empty, contains a comma
   * or a line break, or starts with `lisping.`.
   * @example
   * context.counter('skipped lines');
   */
  counter(name: string, n?: number): void;
  /** Sets the task's status message, on hosts that show one. */
  status(text: string): void;
  /**
   * Returns a pseudorandom number in [0, 1). The sequence is seeded by the job's name, its place in
   * a pipeline and the task, so every attempt on every host gets the same numbers. Throws in a
   * combine function.
   */
  random(): number;
  /**
   * Returns the value passed as `--param NAME=VALUE`, or else `fallback`.
   *
   * @throws `LISPING_E_PARAMETER` if there is neither.
   * @example
   * const minLength = Number(context.parameter('min-length', '3'));
   */
  parameter(name: string, fallback?: string): string;
  /**
   * Returns the local path of the side file passed as `--file NAME=PATH`. Do not modify the file.
   * The path differs between hosts and attempts.
   *
   * @throws `LISPING_E_SIDE_FILE` if there is no such file.
   * @example
   * const names = JSON.parse(readFileSync(context.file('names'), 'utf8'));
   */
  file(name: string): string;
  /** @internal The task's budget for data that it holds, if the host has one. */
  readonly memoryBytes?: number | undefined;
  /** @internal Counts a warning, if the host reports them. */
  readonly warn?: ((code: WarningKind, message: string) => void) | undefined;
  /** @internal Adds to a built-in counter, if the host reports them. */
  readonly count?: ((name: string, n: number) => void) | undefined;
  /** @internal Whether there is a side file with this name. */
  readonly hasFile?: ((name: string) => boolean) | undefined;
  /** @internal The directory for the task's temporary files, if the host has one. */
  readonly scratchDirectory?: string | undefined;
  /** @internal In a map task: allows the host to skip the rest of the split. */
  readonly skipRest?: (() => void) | undefined;
  /**
   * @internal In a map task: returns about how many bytes of the split lie before the current
   * record.
   */
  readonly bytesRead?: (() => number) | undefined;
  /**
   * @internal In a map task of a job with a fold: returns a sink for accumulators that the job has
   * folded itself.
   */
  readonly totalsSink?: (() => TotalsSink | undefined) | undefined;
}

/**
 * @internal Takes accumulators that a job has folded in a table of its own, and shuffles them as
 * they are. The job then emits no values, so its table has the memory that the engine's table would
 * have had.
 */
export interface TotalsSink {
  /** The memory that the job's table may take. */
  readonly tableBytes: number;
  write(key: unknown, total: unknown): void;
  /**
   * Frees the memory of the written accumulators. The job calls it after it has written a full
   * table.
   */
  spill(): void;
}

/** The last argument of `map`. */
export interface MapContext extends Context {
  /** The location of the current record. */
  readonly input: InputPosition;
  /**
   * @internal Returns the current file's metadata from its lake table, or else its input directory.
   */
  readonly base?: () => FileBase | undefined;
}
