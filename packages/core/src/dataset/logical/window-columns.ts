// The columns of a `window` and their frames, as data.
import type { Duration } from '@lisping/core/formats';
import type { Aggregation } from './aggregations.ts';
import type { Selector, SortColumn } from './expressions.ts';

/** One column of a `window`, such as `w.lag('day')`. */
export type WindowColumn =
  | { readonly kind: 'rowNumber' | 'rank' | 'denseRank'; readonly value?: never }
  | { readonly kind: 'percentRank'; readonly value?: never }
  | { readonly kind: 'ntile'; readonly n: number; readonly value?: never }
  | { readonly kind: 'lag' | 'lead'; readonly value: Selector; readonly offset: number }
  | { readonly kind: 'fill'; readonly value: Selector }
  | AggregateColumn;

export interface AggregateColumn {
  readonly kind: 'aggregate';
  readonly aggregation: Aggregation;
  readonly frame: WindowFrame;
}

/**
 * The rows of its group that a window column aggregates for a row. `before` and `after` say how far
 * the frame extends on each side of the row. They may be negative, and null means no limit.
 */
export type WindowFrame = { readonly kind: 'all' } | RowsFrame | RangeFrame;

export interface RowsFrame {
  readonly kind: 'rows';
  readonly before: number | null;
  readonly after: number | null;
}

export interface RangeFrame {
  readonly kind: 'range';
  /** Null if neither extent is measured, in which case the rows may have any order. */
  readonly key: SortColumn | null;
  readonly before: RangeExtent;
  readonly after: RangeExtent;
}

/**
 * A duration, or the text of a number, which keeps a bigint or a Decimal exact. `TIES` reaches only
 * the rows with the same sort key.
 */
export type RangeExtent = Duration | string | null;
export const TIES = '0';

/** Returns true for an extent that is a distance between sort keys. */
export function isMeasured(extent: RangeExtent): extent is Duration | string {
  return extent !== null && extent !== TIES;
}
