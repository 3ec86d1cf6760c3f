// The physical plan. A pass reads branches, may shuffle them, and writes rows.
import type { OutputFormat, PartitionColumn } from '@lisping/core';
import type { Node, Shuffle, Step } from '../operators/node.ts';

export interface FusedStep {
  readonly node: Node<Step>;
  /** Another branch computes the same rows, and has the counters. */
  readonly isRepeated: boolean;
  /** The pass with the rows of the step's `side`. */
  readonly side: Pass | null;
}

type Source =
  | {
      readonly kind: 'input';
      readonly node: Node & { readonly kind: 'read' | 'rows' };
      readonly isRepeated: boolean;
    }
  | { readonly kind: 'pass'; readonly pass: Pass }
  | { readonly kind: 'variable'; readonly loop: Loop };

/** The work of the map tasks of one input. */
export interface Branch {
  readonly source: Source;
  readonly steps: readonly FusedStep[];
}

export interface Pass {
  /** The branches of each input of the shuffle, or of the only input of a map-only pass. */
  readonly inputs: readonly (readonly Branch[])[];
  readonly shuffle: Node<Shuffle> | null;
  /** The steps after the shuffle. */
  readonly steps: readonly FusedStep[];
  /** The sample of keys from which a total sort takes the ranges of its parts. */
  readonly sample?: Pass;
  /** Absent if the pass is intermediate. */
  readonly output?: {
    readonly directory: string;
    readonly partitionBy: readonly PartitionColumn[];
    readonly format: OutputFormat;
    readonly text: string;
  };
}

export interface Loop {
  readonly node: Node & { readonly kind: 'loop' };
  readonly initial: Pass;
  readonly body: Block;
  /** Set once the body has been planned. */
  next?: Pass;
  changes?: Pass | undefined;
}

/** Passes and loops in the order in which they run. */
export type Block = (Pass | Loop)[];
