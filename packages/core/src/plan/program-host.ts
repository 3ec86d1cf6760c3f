// What the loader of a job file provides to a dataset program.
import type { FunctionAnalyzer } from '../codec/projection.ts';
import type { Context } from '../job/context.ts';

/** What a dataset program, which is pure, gets from the code that loads it. */
export interface ProgramHost {
  /** The name of the program's file, if it has one. */
  readonly name?: string | undefined;
  /** The parameters that the program has read while it described its passes. */
  readonly parametersRead: readonly string[];
  /** Reads a parameter outside a task, and adds it to `parametersRead`. */
  readonly parameter?: Context['parameter'];
  /** Called when a task starts, whose functions may read more of them. */
  readonly onTask?: (context: Context) => void;
  /** Yields the lines of a local file. */
  readonly readLines: (path: string) => Iterable<string>;
  /** Returns the content of a local file. */
  readonly readBytes: (path: string) => Uint8Array;
  /** The budget of a task whose engine sets none. */
  readonly memoryBytes: number;
  /** Present where a run is planned, unless the optimizer is off. Tasks have none. */
  readonly analyzer?: FunctionAnalyzer | undefined;
  /** For a task: the `analysis` of the program as it was planned. */
  readonly analysis?: string | undefined;
  /** The job file was bundled again after it was analyzed, which has changed the text of its functions. */
  readonly isRebundled?: boolean | undefined;
  /** Only the first rows of each output are needed, as in `lisping head`. */
  readonly isPreview?: boolean | undefined;
  /** If the program's `outputs()` has a member with this name, the others are left out. */
  readonly member?: string | undefined;
  /** If present, it gets the first rows of each function that spreads an object. That makes the function faster. */
  readonly warmUpSpread?: ((row: unknown) => void) | undefined;
  /** Creates an empty file, for the rows that a task cannot hold in memory. */
  readonly createSpillFile: (context: Context) => SpillFile;
}

/** Whether the `directory` of a pass belongs to this member of `outputs()`. */
export function isInOutput(directory: string, member: string | undefined): boolean {
  return member !== undefined && `${directory}/`.startsWith(`${member}/`);
}

/** A temporary file of lines. It is gone when its task ends. */
export interface SpillFile {
  append(line: string): void;
  /** Yields all lines so far. */
  lines(): Iterable<string>;
  delete(): void;
}
