// The place of a pass in its program: its role, and its links to the other passes.
import type { AdaptiveJoin, InputAlternative } from './adaptive-join.ts';
import type { FinalShuffle } from './output-parts.ts';

/**
 * What a pass is for. Only a `main` pass has a number of its own. The others are auxiliary: each serves one
 * main pass, and the driver decides whether it runs.
 *
 * - `trial` tries to collect one side of a join for a broadcast.
 * - `sample` samples the keys of a sort.
 * - `stand-in` runs in place of its main pass, as after a broadcast.
 * - `store` does the work of its main pass, and stores the rows for a `final-shuffle`.
 * - `final-shuffle` divides the stored rows into the parts of an output.
 */
export type PassRole = 'main' | 'trial' | 'sample' | 'stand-in' | 'store' | 'final-shuffle';

/** Returns true if a pass does the work of its main pass. The other roles only prepare that work, or divide its result. */
export function doesMainWork({ role }: { readonly role: PassRole }): boolean {
  return role === 'main' || role === 'stand-in' || role === 'store';
}

/** The place of a job in a graph of passes. */
export interface PassLinks {
  /** The position among the passes of the program. Auxiliary passes come after all main passes. */
  readonly index: number;
  readonly role: PassRole;
  /** The index of the main pass that an auxiliary pass serves. A main pass has its own index here. */
  readonly mainIndex: number;
  /** One for each input. */
  readonly origins: readonly Origin[];
  /** One for each input. Absent if all inputs are always read. */
  readonly alternatives?: readonly InputAlternative[] | undefined;
  /** Present if the shuffle is a join that the driver may replace by a broadcast. */
  readonly join?: AdaptiveJoin | undefined;
  readonly finalShuffle?: FinalShuffle | undefined;
  /** For a sort: the pass that samples its keys first, if the output has several parts. */
  readonly sample?: number | undefined;
  /** The passes whose output is a side file, by the file's name. See `sideFileOfPart`. */
  readonly sideFiles: Readonly<Record<string, number>>;
  /** Where the parts go within the run's output: '' is the top. Null for an intermediate pass. */
  readonly directory: string | null;
  /** The columns whose `column=value` directories divide `directory`, outermost first. */
  readonly partitionBy?: readonly PartitionColumn[] | undefined;
  /** The loops that end with this pass, innermost first. */
  readonly loops?: readonly PassLoop[] | undefined;
  /** Absent if the user has written the pass by hand. */
  readonly operators?: PassOperators | undefined;
}

/** Where a pass gets one of its inputs: from the run's input with this name, or from an earlier pass. */
export type Origin =
  | { readonly input: string; readonly pass?: undefined }
  | {
      readonly pass: number;
      /** The `next` of a loop. From its second round on, that pass's previous output replaces `pass`. */
      readonly carried?: number;
      readonly input?: undefined;
    };

/** Repeats the passes from `first` to the one that holds it. */
export interface PassLoop {
  readonly first: number;
  /** The pass whose output the next round receives. */
  readonly next: number;
  /** The loop ends once this pass has no output. Null runs all `rounds`. */
  readonly changes: number | null;
  readonly rounds: number;
  /** The stack trace of its definition. */
  readonly site: string;
}

/** An operator in the tasks of a pass. */
export interface OperatorRef {
  /** For people, such as `join on id`. */
  readonly text: string;
  /** The stack trace of its definition. */
  readonly site: string;
  /** The pass whose output it loads into memory. */
  readonly side?: number | undefined;
  /** For a `read` whose unused columns could be skipped: the call that needs all columns, if there is one. */
  readonly needsAllColumns?: Pick<OperatorRef, 'text' | 'site'> | undefined;
}

/** The operators that a pass was compiled from. */
export interface PassOperators {
  /**
   * Those in the map tasks of each input. An input that only seeds the reduce has no entry, and one that
   * is read only after a broadcast has no operators.
   */
  readonly inputs: readonly (readonly OperatorRef[])[];
  /** Those in the reduce tasks, starting with the shuffle. Empty if the pass is map-only. */
  readonly reduce: readonly OperatorRef[];
  /** The shuffle brings together the rows that have the same key of the user's. */
  readonly groupsByKey: boolean;
  /** The name of the output format, or null if the pass is intermediate. */
  readonly format: string | null;
}

export interface PartitionColumn {
  readonly name: string;
  /** Its type, such as `int?`, if the schema of the output has the column. */
  readonly type?: string | undefined;
}
