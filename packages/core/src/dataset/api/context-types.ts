// The contexts that a job file's function and the functions of rows receive.

/**
 * The argument of a job file that exports a function.
 *
 * @example
 * export default ({ parameter }: JobContext) =>
 *   counts.limit(Number(parameter('top', '10')));
 */
export interface JobContext {
  /**
   * Returns the value passed as `--param NAME=VALUE`, or else `fallback`.
   *
   * @throws `LISPING_E_PARAMETER` if there is neither.
   */
  parameter(this: void, name: string, fallback?: string): string;
}

/**
 * The last argument of the function of `map`, `updateWhere`, `deleteWhere`, `tryMap`, `flatMap`,
 * `filter` and `flatMapGroups`. A side file needs it too.
 */
export interface RowContext extends JobContext {
  /**
   * Adds the integer `n` (default 1) to a counter. A row counts once, even if it is computed twice.
   */
  counter(this: void, name: string, n?: number): void;
  /**
   * The row's position. It is valid only after a `read`, through `map`, `updateWhere`,
   * `deleteWhere`, `filter`, `dropNulls`, `flatMap`, `sample`, `select`, `drop` and the
   * expectations.
   *
   * `offset` grows from each record of a file to the next, whatever the splits and filters. In a
   * text file, it counts the bytes before the record, after decompression. In a binary format, the
   * records of a block divide its bytes equally, so it may have a fraction.
   */
  readonly input: { readonly file: string; readonly offset: number };
}
