// The logical plan. A dataset is a node that refers to those it is computed from.
import type { Context, FoldDefinition, InputFormat, Packing } from '@lisping/core';
import type { RowContext } from '../api/types.ts';
import type { Ordering } from './keys.ts';
import type { Operator, Push } from './operator.ts';

/** What a task offers to an operator. */
export interface Task {
  readonly context: RowContext;
  /** The budget for the rows that the operator holds. */
  readonly memoryBytes: number;
  readonly warn: Context['warn'];
  /** Yields the encoded rows of the operator's `side`. */
  readonly sideRows: () => Iterable<string>;
}

/** An operator that needs no shuffle, and so can run in any task. */
export interface Step {
  readonly kind: 'step';
  readonly parent: Node;
  /** A dataset that every task reads whole. Without one, the step keeps the order of rows. */
  readonly side?: Node;
  /** Returns the function that takes the task's rows. */
  readonly open: (push: Push, task: Task) => Push;
}

export type Emit = (key: string, value: unknown) => void;

/**
 * An operator that is one map and one reduce. Keys are text, and so are values without a `fold`. The
 * first reduce task gets the key ''.
 */
export interface Shuffle {
  readonly kind: 'shuffle';
  readonly inputs: readonly {
    readonly node: Node;
    /** Returns the function that takes the rows of a map task. */
    readonly open: (emit: Emit) => Push;
  }[];
  /** Combines the values of a key. */
  readonly fold?: Accumulation;
  readonly sortsValues?: true;
  /** The calls of `sortBy` on its groups. With `sortsValues`, the last one orders their rows. */
  readonly groupSorts?: readonly GroupSort[];
  /** Its result may depend on the order of a group's rows, and the user has given it none. */
  readonly wantsOrder?: boolean;
  /** There is one reduce task. With `always`, it gets the key '' even if there are no rows. */
  readonly single?: 'always' | 'if-any';
  /** Returns the function that takes each key with its values. */
  readonly open: (push: Push, task: Task) => (key: string, values: Iterable<never>) => void;
  /** Returns a key as the user knows it. */
  readonly showKey: (key: string) => string;
}

export interface GroupSort {
  readonly operator: Operator;
  readonly ordering: Ordering;
}

interface Accumulation extends FoldDefinition<unknown> {
  /** The accumulator neither grows with the rows nor keeps one. */
  readonly isBounded: boolean;
  /** Present if the accumulator usually consists of numbers. */
  readonly packing: Packing | undefined;
}

/** The `current` of a loop. */
interface Variable {
  readonly kind: 'variable';
}

type Shape =
  | { readonly kind: 'read'; readonly name: string; readonly format: InputFormat<unknown> }
  | { readonly kind: 'rows'; readonly rows: readonly unknown[] }
  | { readonly kind: 'union'; readonly parents: readonly Node[] }
  /** It has an effect only if its order reaches an output. */
  | {
      readonly kind: 'sort';
      readonly parent: Node;
      readonly ordering: Ordering;
      /** The parent is a shuffle that gives its rows in this order. */ readonly isInOrder?: boolean;
    }
  | Step
  | Shuffle
  | Variable
  | {
      readonly kind: 'loop';
      readonly variable: Node;
      readonly initial: Node;
      readonly next: Node;
      readonly changes: Node | null;
      readonly rounds: number;
    };

export type Node<S extends Shape = Shape> = S & {
  readonly operator: Operator;
  /** For `lisping explain`, such as `join on id`. */
  readonly text: string;
  /** The variables of the enclosing loops on which it depends. */
  readonly variables: ReadonlySet<Node>;
};

export function nodeOf<S extends Shape>(operator: Operator, shape: S, detail = ''): Node<S> {
  const variables = new Set(parentsOf(shape).flatMap((parent) => [...parent.variables]));
  const node = { ...shape, operator, text: `${operator.name} ${detail}`.trimEnd(), variables };
  if (shape.kind === 'variable') variables.add(node);
  if (shape.kind === 'loop') variables.delete(shape.variable);
  return node;
}

export function parentsOf(shape: Shape): readonly Node[] {
  switch (shape.kind) {
    case 'read':
    case 'rows':
    case 'variable':
      return [];
    case 'union':
      return shape.parents;
    case 'sort':
      return [shape.parent];
    case 'step':
      return shape.side ? [shape.parent, shape.side] : [shape.parent];
    case 'shuffle':
      return shape.inputs.map(({ node }) => node);
    case 'loop':
      return shape.changes
        ? [shape.initial, shape.next, shape.changes]
        : [shape.initial, shape.next];
  }
}
