// What the host of a job file provides to a dataset program.
import type { SourceAnalyzer } from '../analysis/analyzer.ts';
import type { SourceRef } from '../errors/lisping-error.ts';
import type { Context } from '../job/context.ts';

/** What a pure function must not read. */
export type ImpureSource = 'clock' | 'random';

/**
 * The services and options that the host provides to a dataset program, which does no I/O of its
 * own.
 */
export interface ProgramHost {
  /** The name of the program's file, if it has one. */
  readonly name?: string | undefined;
  /**
   * The names of the parameters that the program has read outside a task, that is, while defining
   * its passes.
   */
  readonly parametersRead: readonly string[];
  /** Reads a parameter outside a task, and adds it to `parametersRead`. */
  readonly parameter?: Context['parameter'];
  /**
   * Called when a task starts, so that later calls of `parameter` are recorded in that task's
   * context.
   */
  readonly onTask?: (context: Context) => void;
  /** Yields a local file in blocks of whole lines. The caller may keep the blocks. */
  readonly readBlocks: (path: string) => Iterable<Uint8Array>;
  /** The memory budget of a task, if its engine sets none. */
  readonly memoryBytes: number;
  /** Finds the columns that the user's functions read. Absent in a task. */
  readonly analyzer?: SourceAnalyzer | undefined;
  /** If false, `analyzer` serves only the warnings, and not the optimizer. [default: true] */
  readonly optimize?: boolean | undefined;
  /** Returns the position in the user's source at which an error was created. */
  readonly locate?: ((error: Error) => SourceRef | undefined) | undefined;
  /**
   * In a task: the serialized analysis of the user's functions, which was computed when the run was
   * planned.
   */
  readonly analysis?: string | undefined;
  /**
   * True if the job file was bundled again after the analysis, which changes the source text of its
   * functions.
   */
  readonly isRebundled?: boolean | undefined;
  /** True if only the first rows of each output are needed, as in `lisping head`. */
  readonly isPreview?: boolean | undefined;
  /**
   * For an `--update` that rewrites only the changed files: the name of the input that is the
   * updated table.
   */
  readonly searchedInput?: string | undefined;
  /** The input that is the table of an `--update` without a search. */
  readonly updatedInput?: string | undefined;
  /**
   * The name of the only member of `outputs()` to compile. Ignored if the program has no such
   * member.
   */
  readonly member?: string | undefined;
  /**
   * Returns which impure source was read last, or null if the host has seen no such read since the
   * previous call.
   */
  readonly takeImpureSource?: (() => ImpureSource | null) | undefined;
  /**
   * Returns a digest of a value that the function `f` has captured, or undefined if its bundle does
   * not have that value. Each step of `path` is a property, or the key of a function's variable.
   * An empty path stands for the time zone.
   */
  readonly digestCaptured?:
    ((f: object, path: readonly string[]) => string | undefined) | undefined;
  /** Creates an empty file, for the rows that a task cannot hold in memory. */
  readonly createSpillFile: (context: Context) => SpillFile;
}

/** Returns true if the output `directory` of a pass belongs to the given member of `outputs()`. */
export function isInOutput(directory: string, member: string | undefined): boolean {
  return member !== undefined && `${directory}/`.startsWith(`${member}/`);
}

/** A temporary file of lines, which is deleted when its task ends. */
export interface SpillFile {
  append(line: string): void;
  /** Yields all lines so far. */
  lines(): Iterable<string>;
  delete(): void;
}
