// What the readers of all formats in a Hive table know about one call of hive().
import type { Column } from '../schema/schema.ts';

export interface HiveRead {
  /** All declared columns, which give the positions in a file without names. */
  readonly schema: readonly Column[];
  /** The columns that the program uses. */
  readonly columns: readonly Column[];
  readonly timeZone: string | undefined;
  readonly skipsMalformed: boolean;
}
