// The columns of a `window` and their frames, as data.
import type { Duration } from '@lisping/core/formats';
import type { Aggregation } from './aggregations.ts';
import type { Selector, SortColumn } from './expressions.ts';

/** One column of a `window`, such as `w.lag('day')`. */
export type WindowColumn =
  | { readonly kind: 'rowNumber' | 'rank' | 'denseRank'; readonly value?: never }
  | { readonly kind: 'lag' | 'lead'; readonly value: Selector; readonly offset: number }
  | { readonly kind: 'fill'; readonly value: Selector }
  | { readonly kind: 'aggregate'; readonly aggregation: Aggregation; readonly frame: WindowFrame };

/** The rows of its group that a window column aggregates for a row. */
export type WindowFrame =
  | { readonly kind: 'all' }
  /** The rows up to this one. With `hasTies`, also the later rows that have its sort key. */
  | { readonly kind: 'soFar'; readonly hasTies: boolean }
  | { readonly kind: 'rows'; readonly preceding: number }
  | RangeFrame;

export interface RangeFrame {
  readonly kind: 'range';
  readonly key: SortColumn;
  /** A duration, or the text of a number, which keeps a bigint or a Decimal exact. */
  readonly width: Duration | string;
}
