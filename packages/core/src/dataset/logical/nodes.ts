// The logical plan: a DAG with one node per operator. A node is immutable data that refers to its
// parents, the nodes whose rows it consumes. A dataset that is used twice is one shared node, so
// nodes are compared by identity.
import type {
  FilterAnalysis,
  PassedColumns,
  InputFormat,
  JoinSide,
  OutputFormat,
  Projection,
} from '@lisping/core';
import type { MethodCall } from './call.ts';
import type {
  AsOf,
  Expectation,
  LookupColumn,
  PairFunction,
  RowExpectation,
  GroupKey,
  JoinKey,
  Order,
  RowFunction,
} from './expressions.ts';
import type { Aggregation } from './aggregations.ts';
import type { GroupBody } from './group-bodies.ts';

/** A logical plan, given by its outputs. Every other node is reachable from them. */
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
  | UpdateWhereNode
  | FlatMapNode
  | TryMapNode
  | OutcomeNode
  | FilterNode
  | KeyFilterNode
  | SelectNode
  | DropNode
  | AttachNode
  | ExpectNode
  | FindingsNode
  | SearchNode
  | BroadcastJoinNode
  | RuntimeFilterNode
  | TrialNode
  | CopyNode;

/** An operator that needs a shuffle, and therefore a map phase and a reduce phase. */
export type ShuffleNode =
  | AggregateNode
  | DistinctNode
  | FlatMapGroupsNode
  | JoinNode
  | VerdictNode
  | TopNode
  | TotalSortNode
  | SampleNode
  | ExactTrialNode
  | JoinKeysNode
  | JoinSampleNode
  | ByteOrderNode;

interface BaseNode<Kind extends string> {
  readonly kind: Kind;
  readonly call: MethodCall;
  /**
   * The part of the node's rows that the program can observe. Set by `pruneColumns`. [default: all]
   */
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
  /**
   * For a `tryRead`: which of its two results this node produces, or the outcomes of both as
   * `tryMap` does.
   */
  readonly keeps?: OutcomeNode['keeps'] | 'outcomes';
  /** The columns that `format` has been narrowed to, or null. */
  readonly columns: readonly string[] | null;
  /**
   * In an update: the read that searches all files, or the one that rewrites the changed files. Set
   * by `searchChangedFiles`.
   */
  readonly update?: 'search' | 'rewrite';
  /**
   * The operator that prevented `pruneColumns` from narrowing the format, because it needs whole
   * rows.
   */
  readonly needsAllColumns?: Node | undefined;
  /**
   * For each consumer of the rows, the filters, and the steps before them. Set by
   * `pushFiltersIntoRead`.
   */
  readonly uses?: readonly (readonly LeadingStep[])[];
}

/** A step that follows a `read`, with only other such steps in between. */
export type LeadingStep = LeadingFilter | PassingStep;

export interface LeadingFilter extends Pick<FilterNode, 'kind' | 'f' | 'isDelete' | 'call'> {
  /** False only if `f` can never use its `context` argument. */
  readonly mayUseContext: boolean;
  readonly assignsOutside: boolean;
  /** What `f` can observe of a row. */
  readonly observes: Projection;
  /** Analyzes `f` at the first call. That takes milliseconds, and many inputs never need it. */
  readonly analyze: () => FilterAnalysis | undefined;
}

/** A step that keeps every row, and may pass on some of its columns unchanged. */
export interface PassingStep {
  readonly kind: 'select' | 'drop' | 'map' | 'expect';
  readonly call: MethodCall;
  /** True if the step must get even the rows that a later filter drops. */
  readonly needsAllRows: boolean;
  /** True for the pass that tests an expectation, which has no use for the rows themselves. */
  readonly isVerdict?: boolean;
  /** As in `LeadingFilter`. */
  readonly analyze: () => PassedColumns | undefined;
}

/** The in-memory rows of `fromRows()`. */
interface RowsNode extends BaseNode<'rows'> {
  readonly rows: readonly unknown[];
}

interface MapNode extends UnaryNode<'map'> {
  readonly f: RowFunction;
  /** Present if `f` need not get the rows that a filter drops. Set by `markTestableFilters`. */
  readonly passed?: PassedColumns | undefined;
}

/** Replaces each row that passes `test` by the result of `change`, and keeps the others. */
export interface UpdateWhereNode extends UnaryNode<'updateWhere'> {
  readonly test: RowFunction;
  readonly change: RowFunction;
}

interface FlatMapNode extends UnaryNode<'flatMap'> {
  readonly f: RowFunction;
}

/** Produces one outcome per row: the result of `f`, or the reason why the row was rejected. */
export interface TryMapNode extends UnaryNode<'tryMap'> {
  readonly f: RowFunction;
  /**
   * Makes the step warn about rejected rows, because no node consumes them. Set by
   * `warnOfDroppedRows`.
   */
  readonly warns?: true;
  /** Stops a run in which the step rejects all rows of a file. Set by `warnOfDroppedRows`. */
  readonly needsValidRows?: true;
}

/**
 * Extracts either the accepted or the rejected rows from the outcomes of a `tryMap` or a `tryRead`.
 */
export interface OutcomeNode extends UnaryNode<'outcome'> {
  readonly keeps: 'rows' | 'rejected';
}

/** A `filter`, which keeps the rows that pass `f`, or a `deleteWhere`, which drops them. */
export interface FilterNode extends UnaryNode<'filter'> {
  readonly f: RowFunction;
  /** True for a `deleteWhere`. */
  readonly isDelete: boolean;
  /**
   * Present if `f` can observe only these columns, and at most the parameters in its context. Set
   * by `markTestableFilters`.
   */
  readonly observedColumns?: readonly string[];
  /** Set together with `observedColumns`, if the files have the ranges of their columns. */
  readonly analysis?: FilterAnalysis | undefined;
}

/**
 * The user's `sample()`. Keeps the rows whose key hashes into the lowest `fraction` of the hash
 * range.
 */
export interface KeyFilterNode extends UnaryNode<'keyFilter'> {
  readonly key: JoinKey;
  readonly fraction: number;
  readonly seed: string;
}

export interface SelectNode extends UnaryNode<'select'> {
  readonly columns: readonly string[];
}

interface DropNode extends UnaryNode<'drop'> {
  readonly columns: readonly string[];
}

/**
 * The second half of a `lookup`. Its parent is a left join, and it adds columns of each match to
 * its row.
 */
export interface AttachNode extends UnaryNode<'attach'> {
  readonly columns: readonly LookupColumn[];
}

/** Passes on the rows of its parent, after a separate pass has tested all of them. */
export interface ExpectNode extends UnaryNode<'expect'> {
  /** The API gives a node one rule. `addVerdicts` merges the rules that one pass can test. */
  readonly expectations: readonly Expectation[];
  /** The `verdict` that must have run first. Set by `addVerdicts`. */
  readonly verdict?: Node;
}

interface UnionNode extends BaseNode<'union'> {
  readonly parents: readonly Node[];
}

/** Stores the rows of its parent, so that they are not recomputed for each use. */
type CacheNode = UnaryNode<'cache'>;

type DistinctNode = UnaryNode<'distinct'>;

interface AggregateNode extends UnaryNode<'aggregate'> {
  /**
   * The grouping key. Null means a global aggregate, which produces one row even from an empty
   * input.
   */
  readonly key: GroupKey | null;
  /** The calls of `sortBy` on the groups. Only `collect` and `first` may use the last of them. */
  readonly groupOrders: readonly Order[];
  readonly columns: Readonly<Record<string, Aggregation>>;
}

/**
 * Streams the rows of each group in order. The `limit` and the `window` of sorted groups are such
 * nodes too.
 */
export interface FlatMapGroupsNode extends UnaryNode<'flatMapGroups'> {
  readonly key: GroupKey;
  /** The calls of `sortBy` on the groups. The last one orders their rows. */
  readonly groupOrders: readonly Order[];
  readonly body: GroupBody;
}

/** The fields shared by all nodes that implement a join, or a part of one. */
export interface Join {
  readonly call: MethodCall;
  readonly type: 'inner' | 'left' | 'full' | 'semi' | 'anti' | 'merge';
  readonly left: Node;
  readonly other: Node;
  /** The key of each side. Null for a cross join, and for a set operation. */
  readonly keys: { readonly left: JoinKey; readonly other: JoinKey } | null;
  /**
   * Marks `intersect` and `except`. They are a semi and an anti join that compare whole rows as
   * `distinct` does, and give each row once.
   */
  readonly isSetOperation?: true;
  /** For a `lookup`: the number of matches that a left row may have. */
  readonly matches?: 'at-most-one' | 'exactly-one';
  /**
   * For a `lookup`: only the rows of `other` that are valid at a left row's time are its matches.
   */
  readonly asOf?: AsOf | undefined;
  /** For a `merge`: the user's function that decides each change. [default: the change wins] */
  readonly resolve?: PairFunction | undefined;
  /** Of the pairs with equal keys, only those that pass this test match. */
  readonly where?: PairFunction | undefined;
  /** The side whose rows an update adds by their key. Set by `refuseNullKeys`. */
  readonly feed?: JoinSide | undefined;
  /** The part of each side's rows that the join and its consumers can observe. [default: all] */
  readonly projections?: Readonly<Record<JoinSide, Projection>>;
}

export interface JoinNode extends BaseNode<'join'>, Join {
  /** With `auto`, the driver chooses at run time. */
  readonly strategy: 'auto' | 'broadcast' | 'shuffle';
  /** Marks a `deleteMatching`, which runs as an anti join. */
  readonly isDelete?: true;
}

/**
 * A `sortBy`. The rules turn it into a `totalSort` or a `top` if its order is used, and otherwise
 * remove it.
 */
interface SortNode extends UnaryNode<'sort'> {
  readonly order: Order;
}

/**
 * A `limit`, whose parent is a `sort` or another `limit`. `limitToTop` replaces it with a `top`.
 */
interface LimitNode extends UnaryNode<'limit'> {
  readonly n: number;
}

/**
 * An `iterate()`. Each round computes `next` and `changes` from `variable`, which holds the rows of
 * `initial` in the first round, and the previous round's `next` after that.
 */
export interface LoopNode extends BaseNode<'loop'> {
  readonly variable: VariableNode;
  readonly initial: Node;
  readonly next: Node;
  /**
   * The loop ends after a round in which this node has no rows. If null, the loop runs all
   * `rounds`.
   */
  readonly changes: Node | null;
  readonly rounds: number;
}

/** The rows with which a round of a loop starts. */
export type VariableNode = BaseNode<'variable'>;

export interface WriteNode extends UnaryNode<'write'> {
  readonly format: OutputFormat;
  readonly partitionBy: readonly string[];
  /** The output directory, relative to the output of the run. */
  readonly directory: string;
  /**
   * In an update: the names of the changed files, which must be found first. Set by
   * `searchChangedFiles`.
   */
  readonly search?: Node | undefined;
}

// The nodes that rules create.

/**
 * A map-side join: every task builds a broadcast table of one side, and streams the other side past
 * it. A semi join keeps rows of the streamed side.
 */
export interface BroadcastJoinNode extends BaseNode<'broadcastJoin'>, Join {
  /**
   * If the driver chose this join at run time: the side in the broadcast table. If absent, that
   * side is `other`.
   */
  readonly measured?: JoinSide;
}

/** Produces one `Finding` per row, which says which of the rules the row breaks. */
export interface FindingsNode extends UnaryNode<'findings'> {
  readonly expectations: readonly RowExpectation[];
}

/**
 * Counts the findings of its parent, and fails the run if too many rows break a rule. It produces
 * no rows.
 */
export interface VerdictNode extends UnaryNode<'verdict'> {
  readonly expectations: readonly Expectation[];
}

/**
 * One step of the search with which `--update` finds the files of its table that hold a changed
 * row.
 */
export interface SearchNode extends UnaryNode<'search'> {
  readonly action: SearchAction;
}

export type SearchAction =
  /** Turns a row into `{ row, file }`. */
  | { readonly kind: 'locate' }
  /** Keeps the rows for which a test of the user gives `keeps`. */
  | { readonly kind: 'test'; readonly f: RowFunction; readonly keeps: boolean }
  /** Adds the row's key for a join, as `key`. */
  | { readonly kind: 'key'; readonly key: JoinKey }
  /** Leaves only the file. */
  | { readonly kind: 'report' };

/** The first `n` rows, in order and in one part. */
interface TopNode extends UnaryNode<'top'> {
  readonly order: Order;
  readonly n: number;
}

/** A total sort, which orders the rows both within and across parts. */
export interface TotalSortNode extends UnaryNode<'totalSort'> {
  readonly order: Order;
  /** The `read` that the sample pass uses in place of the sort's own. It may read fewer columns. */
  readonly sampledRead?: ReadNode | undefined;
}

// The nodes that the planner creates.

/** Samples the sort keys, from which a total sort chooses the key range of each part. */
interface SampleNode extends UnaryNode<'sample'> {
  readonly order: Order;
}

/**
 * Measures one side of a join, to see if it fits in a broadcast table. It ends its task at a quota
 * of bytes.
 */
export interface TrialNode extends BaseNode<'trial'>, Join {
  readonly side: JoinSide;
}

/**
 * Collects one side of a join in one part. Its output is the same on every host: all rows in sorted
 * order, or none if their total size exceeds the quota.
 */
export interface ExactTrialNode extends BaseNode<'exactTrial'>, Join {}

/** Samples the keys of both sides of a shuffle join, and lists those that are hot. */
interface JoinSampleNode extends BaseNode<'joinSample'>, Join {}

/** Builds a Bloom filter from the keys of one side of a join. */
export interface JoinKeysNode extends BaseNode<'joinKeys'>, Join {}

/**
 * Drops rows before the shuffle of a join, if their key is not in the Bloom filter of the opposite
 * side.
 */
export interface RuntimeFilterNode extends BaseNode<'runtimeFilter'>, Join {
  /** The side whose rows are filtered. */
  readonly side: JoinSide;
}

/**
 * Copies the `projection` of each row. The copy equals the row that encoding and decoding would
 * produce.
 */
interface CopyNode extends UnaryNode<'copy'> {
  readonly projection: Projection;
  /**
   * The copy replaces a `cache`. Later steps then get no `context.input`, just as after that cache.
   */
  readonly replacesCache?: true;
}

/**
 * Sorts rows by their encoded bytes, so that their order does not depend on how earlier passes were
 * partitioned.
 */
export interface ByteOrderNode extends UnaryNode<'byteOrder'> {
  readonly isInOnePart: boolean;
}
