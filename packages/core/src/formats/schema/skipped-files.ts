// Skips a file whose partition the task rejects, as a join does if its other side lacks the
// partition's value.
//
// The file's rows still count as input, so that no counter depends on the strategy of a join. So
// the file is read without any column. Parquet and ORC then need only the footer, and other formats
// only find the records.
import { withOverrides, type FormatContext, type OnRecord, type RecordParser } from '@lisping/core';

type OpenParser = (emit: OnRecord<unknown>, context: FormatContext) => RecordParser;

/**
 * Returns a parser that only counts the rows of a file, or null if the task may need some of them.
 */
export function openIfSkipped(
  openWithoutColumns: OpenParser,
  emit: OnRecord<unknown>,
  context: FormatContext,
): RecordParser | null {
  const { columnTests, reject } = context;
  if (columnTests?.emit !== emit || reject !== undefined) return null;
  const { rangeTest } = columnTests;
  if (rangeTest?.rejectsAll(new Map()) !== true) return null;
  let rows = 0;
  const count = (): void => {
    rows++;
  };
  const parser = openWithoutColumns(count, {
    ...context,
    columnTests: { ...columnTests, emit: count },
  });
  return withOverrides(parser, {
    end() {
      parser.end();
      if (rows > 0) rangeTest.onSkipped(rows);
    },
  });
}
