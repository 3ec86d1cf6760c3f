// The exports of @lisping/core/dataset.
export { desc, nullsLast, outputs } from './api/dataset.ts';
export { fromRows, read, tryRead } from './api/sources.ts';
export { declareSideFile, type SideFile } from './api/side-file.ts';
export type { Aggregator, Aggregators, Results } from './api/aggregate-types.ts';
export { DELETE } from './logical/expressions.ts';
export type { RejectedRecord, RejectedRow } from './logical/rejected.ts';
export type {
  AnyIfUntyped,
  Descending,
  Key,
  NullsLast,
  OrderedKey,
  SortKey,
  Numeric,
  Scalar,
} from './api/key-types.ts';
export type { JobContext, RowContext } from './api/context-types.ts';
export type {
  Dataset,
  Groups,
  JoinCondition,
  JoinOptions,
  Output,
  RejectionOptions,
  Separated,
  Sorted,
  SortedGroups,
} from './api/types.ts';
export type { Frame, WindowColumn, WindowFunctions } from './api/window-types.ts';
export type { WithLookup } from './api/lookup-types.ts';
