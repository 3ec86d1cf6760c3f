// What the readers of all formats in a Hive table know about one call of hive().
import type { ColumnMatcher } from '../schema/column-matcher.ts';
import type { Column } from '../schema/column.ts';

export interface HiveRead {
  /** All declared columns, which give the positions in a file without names. */
  readonly schema: readonly Column[];
  readonly matcher: ColumnMatcher;
  readonly timeZone: string | undefined;
}
