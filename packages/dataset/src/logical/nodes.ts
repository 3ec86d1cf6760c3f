// The logical plan: a graph with one node for each operator. A node is immutable data that refers to the
// nodes whose rows it takes. A dataset that is used twice is one node, so the identity of nodes matters.
import type { InputFormat, JoinSide, OutputFormat, Projection } from '@lisping/core';
import type { MethodCall } from './call.ts';
import type {
  Aggregation,
  GroupBody,
  GroupKey,
  JoinKey,
  Order,
  RowFunction,
} from './expressions.ts';

/** The outputs of a program. */
export type Plan = readonly WriteNode[];

export type Node =
  | SourceNode
  | StepNode
  | ShuffleNode
  | UnionNode
  | CacheNode
  | LoopNode
  | VariableNode
  | SortNode
  | LimitNode
  | WriteNode;

/** An operator that has no parent. */
export type SourceNode = ReadNode | RowsNode;

/** An operator that takes one row at a time, and so can run in any task. */
export type StepNode =
  | MapNode
  | FlatMapNode
  | TryMapNode
  | OutcomeNode
  | FilterNode
  | KeyFilterNode
  | SelectNode
  | BroadcastJoinNode
  | CopyNode;

/** An operator that brings rows together, and so needs a map and a reduce. */
export type ShuffleNode =
  | AggregateNode
  | DistinctNode
  | FlatMapGroupsNode
  | JoinNode
  | TopNode
  | TotalSortNode
  | SampleNode
  | TrialNode
  | ByteOrderNode;

interface BaseNode<Kind extends string> {
  readonly kind: Kind;
  readonly call: MethodCall;
  /** The part of its rows that the program can observe. `pruneColumns` sets it. [default: all] */
  readonly projection?: Projection;
}

interface UnaryNode<Kind extends string> extends BaseNode<Kind> {
  readonly parent: Node;
}

// The nodes that the API creates.

export interface ReadNode extends BaseNode<'read'> {
  /** The name of the input. */
  readonly name: string;
  readonly format: InputFormat<unknown>;
  /** Which of the two results of a `tryRead` it is. */
  readonly keeps?: OutcomeNode['keeps'];
  /** The columns that `format` has been narrowed to, or null. */
  readonly columns: readonly string[] | null;
  /** The operator that needs whole rows, if that has kept `pruneColumns` from narrowing the format. */
  readonly needsAllColumns?: Node | undefined;
  /** For each use of its rows, the steps that they take first. `pushFiltersIntoRead` adds it. */
  readonly uses?: readonly (readonly LeadingStep[])[];
}

/** A step that passes on rows without changing a value. */
export type LeadingStep = LeadingFilter | Pick<SelectNode, 'kind' | 'columns'>;

export interface LeadingFilter extends Pick<FilterNode, 'kind' | 'f'> {
  readonly mayUseContext: boolean;
  /** What `f` can observe of a row. */
  readonly observes: Projection;
}

interface RowsNode extends BaseNode<'rows'> {
  readonly rows: readonly unknown[];
}

interface MapNode extends UnaryNode<'map'> {
  readonly f: RowFunction;
}

interface FlatMapNode extends UnaryNode<'flatMap'> {
  readonly f: RowFunction;
}

/** Gives the outcome of `f` for each row: its result, or the reason for which the row is rejected. */
export interface TryMapNode extends UnaryNode<'tryMap'> {
  readonly f: RowFunction;
  /** Nothing uses its rejected rows. `warnOfDroppedRows` sets it. */
  readonly warns?: true;
}

/** Gives one of the two results of a `tryMap`, from its outcomes. */
export interface OutcomeNode extends UnaryNode<'outcome'> {
  readonly keeps: 'rows' | 'rejected';
}

interface FilterNode extends UnaryNode<'filter'> {
  readonly f: RowFunction;
}

/** Keeps the rows whose key has a hash within `fraction` of its range. This is the user's `sample()`. */
export interface KeyFilterNode extends UnaryNode<'keyFilter'> {
  readonly key: JoinKey;
  readonly fraction: number;
  readonly seed: string;
}

export interface SelectNode extends UnaryNode<'select'> {
  readonly columns: readonly string[];
}

interface UnionNode extends BaseNode<'union'> {
  readonly parents: readonly Node[];
}

/** The rows of its parent are stored, and not computed again for each use. */
type CacheNode = UnaryNode<'cache'>;

type DistinctNode = UnaryNode<'distinct'>;

interface AggregateNode extends UnaryNode<'aggregate'> {
  /** Null aggregates all rows into one, even if there are none. */
  readonly key: GroupKey | null;
  /** The calls of `sortBy` on the groups, which have no effect here. */
  readonly groupOrders: readonly Order[];
  readonly columns: Readonly<Record<string, Aggregation>>;
}

/** Streams the rows of each group in order. The `limit` and the `window` of sorted groups are such nodes too. */
interface FlatMapGroupsNode extends UnaryNode<'flatMapGroups'> {
  readonly key: GroupKey;
  /** The calls of `sortBy` on the groups. The last one orders their rows. */
  readonly groupOrders: readonly Order[];
  readonly body: GroupBody;
}

/** What the ways to run a join have in common. */
export interface Join {
  readonly call: MethodCall;
  readonly type: 'inner' | 'left' | 'full' | 'semi' | 'anti';
  readonly left: Node;
  readonly other: Node;
  /** Null matches every row with every other. */
  readonly keys: { readonly left: JoinKey; readonly other: JoinKey } | null;
  /** The part of each side's rows that the join and its users can observe. [default: all] */
  readonly projections?: Readonly<Record<JoinSide, Projection>>;
}

export interface JoinNode extends BaseNode<'join'>, Join {
  /** With `auto`, the driver chooses at run time. */
  readonly strategy: 'auto' | 'broadcast' | 'shuffle';
}

/** The rules replace it, since it has an effect only if its order is used. */
interface SortNode extends UnaryNode<'sort'> {
  readonly order: Order;
}

/** The rules replace it. Its parent is a `sort` or another `limit`. */
interface LimitNode extends UnaryNode<'limit'> {
  readonly n: number;
}

/** `next` and `changes` are computed from `variable`, which starts as `initial`. */
export interface LoopNode extends BaseNode<'loop'> {
  readonly variable: VariableNode;
  readonly initial: Node;
  readonly next: Node;
  /** The loop ends once this has no rows. Null runs all `rounds`. */
  readonly changes: Node | null;
  readonly rounds: number;
}

/** The rows with which a round of a loop starts. */
export type VariableNode = BaseNode<'variable'>;

export interface WriteNode extends UnaryNode<'write'> {
  readonly format: OutputFormat;
  readonly partitionBy: readonly string[];
  /** Relative to the output of the run. */
  readonly directory: string;
}

// The nodes that rules create.

/** Every task loads all rows of one side. A semi join keeps the rows of the side that it does not load. */
export interface BroadcastJoinNode extends BaseNode<'broadcastJoin'>, Join {
  /** The side that the driver has found to be small. Without it, the user has chosen `other`. */
  readonly measured?: JoinSide;
}

/** The first `n` rows, in order and in one part. */
interface TopNode extends UnaryNode<'top'> {
  readonly order: Order;
  readonly n: number;
}

/** Orders the rows within and across parts. */
export interface TotalSortNode extends UnaryNode<'totalSort'> {
  readonly order: Order;
  /** Present if its sample can read fewer columns: the `read` that the sample uses in place of the sort's. */
  readonly sampledRead?: ReadNode | undefined;
}

// The nodes that the planner creates.

/** The sort keys from which a total sort chooses the range of each part. */
interface SampleNode extends UnaryNode<'sample'> {
  readonly order: Order;
}

/** Collects the rows of one side of a join in one part, unless they exceed a quota. */
export interface TrialNode extends BaseNode<'trial'>, Join {
  /** Its output is the same on every host: all rows in sorted order, or none if together they exceed the quota. */
  readonly isExact: boolean;
}

/** Copies the `projection` of each row, which then has exactly the form that it would have after a shuffle. */
interface CopyNode extends UnaryNode<'copy'> {
  readonly projection: Projection;
  /** As if they had been stored, its rows no longer come straight from a file. */
  readonly replacesCache?: true;
}

/** Gives rows an order that does not depend on how earlier passes were divided. */
export interface ByteOrderNode extends UnaryNode<'byteOrder'> {
  readonly isInOnePart: boolean;
}
