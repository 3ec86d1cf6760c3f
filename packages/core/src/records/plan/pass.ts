// The place of a pass in its program: its role, and its links to the other passes.
import type { AdaptiveJoin, InputAlternative, JoinSide } from './adaptive-join.ts';
import type { FinalShuffle } from './output-parts.ts';

/**
 * The role of a pass. Only a `main` pass is numbered in progress reports and summaries. The others
 * are auxiliary: each serves one main pass, and the driver decides whether it runs.
 *
 * - `trial` tries to store one side of a join, for a broadcast or a filter.
 * - `merge` merges the many parts of such a side for a broadcast.
 * - `filter` builds a Bloom filter from the keys of such a side.
 * - `sample` samples the keys of a sort.
 * - `join-sample` samples the keys of a shuffle join, to find those that are hot.
 * - `stand-in` runs in place of its main pass, for example when a join becomes a broadcast.
 * - `store` does the work of its main pass, and stores the rows for a `final-shuffle`.
 * - `final-shuffle` divides the stored rows into the parts of an output.
 */
export type PassRole =
  | 'main'
  | 'trial'
  | 'merge'
  | 'filter'
  | 'sample'
  | 'join-sample'
  | 'stand-in'
  | 'store'
  | 'final-shuffle';

/**
 * Returns true if a pass is a main pass, or does its work. The other roles only prepare that work,
 * or repartition its result.
 */
export function doesMainWork({ role }: { readonly role: PassRole }): boolean {
  return role === 'main' || role === 'stand-in' || role === 'store';
}

/** Returns true if a pass reads rows only to sample their keys. */
export function isSample({ role }: { readonly role: PassRole }): boolean {
  return role === 'sample' || role === 'join-sample';
}

/** The place of a job in a graph of passes. */
export interface PassLinks {
  /** The position among the passes of the program. Auxiliary passes come after all main passes. */
  readonly index: number;
  readonly role: PassRole;
  /**
   * The index of the main pass that an auxiliary pass serves. A main pass has its own index here.
   */
  readonly mainIndex: number;
  /** The origin of each input. */
  readonly origins: readonly Origin[];
  /**
   * For each input, the join choices under which it is read. Absent if all inputs are always read.
   */
  readonly alternatives?: readonly InputAlternative[] | undefined;
  /** Present if the shuffle is a join that the driver may replace by a broadcast. */
  readonly join?: AdaptiveJoin | undefined;
  /**
   * Present if the pass writes an output that may need one more shuffle to get the right number of
   * parts.
   */
  readonly finalShuffle?: FinalShuffle | undefined;
  /**
   * For a sort or a join: the index of the pass that samples its keys. That pass runs only if there
   * are enough reduce tasks.
   */
  readonly sample?: number | undefined;
  /**
   * The indexes of the passes whose output this pass reads as side files, by name. See
   * `sideFileOfPart`.
   */
  readonly sideFiles: Readonly<Record<string, number>>;
  readonly destination: PassDestination;
  /** The columns whose `column=value` directories divide the output, outermost first. */
  readonly partitionBy?: readonly PartitionColumn[] | undefined;
  /** The loops that end with this pass, innermost first. */
  readonly loops?: readonly PassLoop[] | undefined;
  /** The dataset operators that the pass was compiled from. Absent for a hand-written job. */
  readonly operators?: PassOperators | undefined;
}

/** Where the parts of a pass go. */
export type PassDestination =
  /** Later passes read the parts. */
  | { readonly kind: 'intermediate' }
  /**
   * The driver reads the parts. They list the files in which an `--update` changes rows, by their
   * paths in the table.
   */
  | { readonly kind: 'search' }
  /**
   * The parts are committed to `directory`, which is relative to the run's output: '' is the root.
   */
  | { readonly kind: 'output'; readonly directory: string };

/**
 * Where a pass gets one of its inputs: from the run's input with this name, or from an earlier
 * pass.
 */
export type Origin =
  | {
      readonly input: string;
      /** In an update: the pass reads only the files that the search has listed. */
      readonly onlyChanged?: boolean;
      readonly pass?: undefined;
    }
  | {
      readonly pass: number;
      /**
       * For a loop variable: the loop's `next` pass. From the second round on, the input is the
       * output of `next` in the previous round, instead of the output of `pass`.
       */
      readonly carried?: number;
      readonly input?: undefined;
    };

/**
 * A loop, which repeats the passes from index `first` through the pass that lists the loop in its
 * `loops`.
 */
export interface PassLoop {
  readonly first: number;
  /** The pass whose output the next round receives. */
  readonly next: number;
  /**
   * The pass whose empty output means that the loop has converged. If null, the loop runs all
   * `rounds`.
   */
  readonly changes: number | null;
  readonly rounds: number;
  /** The stack trace of the call that defined the loop. */
  readonly site: string;
}

/** An operator in the tasks of a pass. */
export interface OperatorRef {
  /** The display text, such as `join sales with shops on shop`. */
  readonly text: string;
  /** The stack trace of the call that defined the operator. */
  readonly site: string;
  /** The index of the pass whose output the operator holds in memory. */
  readonly side?: number | undefined;
  /**
   * For a `read` that supports column pruning: the call that prevents pruning by using all columns,
   * if any.
   */
  readonly needsAllColumns?: Pick<OperatorRef, 'text' | 'site'> | undefined;
}

/** A broadcast join whose rows a pass counts. */
export interface CountedBroadcast {
  /** The index of the join in `ProgramFacts.operators`. */
  readonly operator: number;
  /** The input whose map tasks run the join, or null if the reduce tasks run it. */
  readonly input: number | null;
  /** The dataset from which the tasks build the broadcast table. */
  readonly side: JoinSide;
  /** The index of the pass that stores that dataset. */
  readonly pass: number;
}

/** An operator through which the rows of a pass flow. */
export interface ChainStep {
  /** The index in `ProgramFacts.operators`. */
  readonly index: number;
  /** The display name after optimization. */
  readonly name: string;
  /** False if the step repeats work whose rows another branch or pass counts. */
  readonly isCounted: boolean;
}

/** The steps in the map tasks of each input of a pass, and those in its reduce tasks. */
export interface PassChains {
  readonly inputs: readonly (readonly ChainStep[])[];
  readonly reduce: readonly ChainStep[];
}

/** The operators that a pass was compiled from. */
export interface PassOperators {
  /**
   * The map-side operators of each input. The list is empty for an input that is read only if a
   * join is broadcast. The synthetic input that seeds a global aggregate has no list.
   */
  readonly inputs: readonly (readonly OperatorRef[])[];
  /** The reduce-side operators, starting with the shuffle. Empty if the pass is map-only. */
  readonly reduce: readonly OperatorRef[];
  /**
   * The indexes in `ProgramFacts.operators` of the operators whose rows the pass counts, by their
   * positions.
   */
  readonly counted: readonly number[];
  /**
   * The steps under every join strategy, from which the summary of a run lists those that have run.
   */
  readonly chains: PassChains;
  /** The broadcast joins among the counted operators. */
  readonly broadcasts: readonly CountedBroadcast[];
  /**
   * True if the shuffle groups rows by a user-defined key, as `aggregate`, `distinct` and
   * `flatMapGroups` do.
   */
  readonly groupsByKey: boolean;
  /** The name of the output format, or null if the pass is intermediate. */
  readonly format: string | null;
}

export interface PartitionColumn {
  readonly name: string;
  /** The column's type, such as `int?`, if the schema of the output has the column. */
  readonly type?: string | undefined;
}
