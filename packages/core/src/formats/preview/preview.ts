// Finds out the format and the columns of an input, and reads its first rows, for `lisping head`.
//
// A binary file describes its own columns. For text, the start of several files is read into
// memory. The call is guessed from all their records, and then tested on them with the real reader.
import type { FormatContext, InputFile, RangeReader } from '@lisping/core';
import { lines } from '../lines/lines.ts';
import { readBinaryContent } from './binary-content.ts';
import { toPreview, type Content, type Preview } from './content.ts';
import { addEnding, readExcerpt, type Excerpt } from './excerpt.ts';
import { firstRecords, RECORD_BYTES_MAX } from './first-records.ts';
import { looksLikeHiveText, readHiveContent } from './guess-hive.ts';
import { createSample } from './sample.ts';
import { guessTextContent } from './text-content.ts';
import type { ReadRows } from './width.ts';

export type { Preview } from './content.ts';

/** The number of rows that are read of a binary file or of Hive's text, unless more are shown. */
const SAMPLE_ROWS = 1000;
/**
 * The text to read of all files together, after decompression. More is read only for the rows to
 * show.
 */
const BUDGET_BYTES = 4 * 1024 * 1024;
/** The files after the first are read in rounds of concurrent requests. */
const FILES_PER_ROUND = 7;
const OTHER_FILES_MAX = 9 * FILES_PER_ROUND;
/** A round needs this much of the budget. */
const ROUND_BYTES_MIN = 64 * 1024;
/** How many files without text are passed over in search of one to show. */
const BLANK_FILES_MAX = 100;
/** A file with more text than this is not taken for blank. */
const PROBE_BYTES = 64;

/** A file, and the means to read it. */
export interface Source {
  readonly file: InputFile;
  readonly run: <T>(reader: RangeReader<T>) => Promise<T>;
}

/**
 * Returns the call that reads `sources`, and `count` rows of the first one that is not empty, which
 * is `shown`.
 */
export async function preview<S extends Source>(
  sources: readonly [S, ...S[]],
  count: number,
  warn: FormatContext['warn'],
): Promise<Preview & { readonly shown: S }> {
  const [shown = sources[0], ...others] = await dropEmptyFiles(sources);
  const { file, run } = shown;
  const read: ReadRows = (format, rowsAllowed = Infinity) => {
    const max = Math.max(count + 1, Math.min(rowsAllowed, SAMPLE_ROWS));
    return firstRecords(format, file, { min: count + 1, max }, warn);
  };
  const content =
    (await run(readBinaryContent(file, read, sources.length))) ??
    (await readTextContent(shown, others, { count, read, warn }));
  const paths = sources.map((source) => source.file.path);
  return { ...toPreview(content, file, paths, count), shown };
}

/** Drops the files of 0 bytes, and the leading ones that are blank once they are decompressed. */
async function dropEmptyFiles<S extends Source>(sources: readonly S[]): Promise<S[]> {
  const filled = sources.filter(({ file }) => file.size > 0);
  for (const [at, { file, run }] of filled.slice(0, -1).entries()) {
    const { bytes, isWhole } = await run(readExcerpt(file, PROBE_BYTES));
    const isBlank = isWhole && bytes.toString().trim() === '';
    if (!isBlank || at === BLANK_FILES_MAX) return filled.slice(at);
  }
  return filled.slice(-1);
}

async function readTextContent(
  { file, run }: Source,
  others: readonly Source[],
  { count, read, warn }: { count: number; read: ReadRows; warn: FormatContext['warn'] },
): Promise<Content> {
  const later = await readExcerpts(others, BUDGET_BYTES / 2);
  let limitBytes = later.reduce((left, { bytes }) => left - bytes.length, BUDGET_BYTES);
  let previousRowCount = 0;
  for (;;) {
    const start = await run(readExcerpt(file, limitBytes));
    const first = await run(addEnding(start));
    const sample = createSample([first, ...later], others.length + 1);
    if (looksLikeHiveText(sample.firstLines))
      return await run(readHiveContent(await run(read(lines())), file.path, read));
    const content = guessTextContent(sample, count, warn);
    const hasEnoughRows = first.isWhole || content.rows.length >= Math.max(count, 1);
    const isRecordTooLong =
      content.rows.length <= previousRowCount && limitBytes >= RECORD_BYTES_MAX;
    if (hasEnoughRows || isRecordTooLong) return content;
    previousRowCount = content.rows.length;
    limitBytes *= 4;
  }
}

/** Reads the starts of files while the budget lasts. Large files use it up in the first round. */
async function readExcerpts(sources: readonly Source[], budget: number): Promise<Excerpt[]> {
  const excerpts = new Map<Source, Excerpt>();
  let unread = spreadEvenly(sources, OTHER_FILES_MAX);
  let left = budget;
  while (unread.length > 0 && left >= ROUND_BYTES_MIN) {
    const round = spreadEvenly(unread, FILES_PER_ROUND);
    const share = Math.floor(left / round.length);
    const results = await Promise.all(
      round.map(async (source) => ({
        source,
        excerpt: await source.run(readExcerpt(source.file, share)),
      })),
    );
    for (const { source, excerpt } of results) {
      excerpts.set(source, excerpt);
      left -= excerpt.bytes.length;
    }
    unread = unread.filter((source) => !excerpts.has(source));
  }
  return sources.flatMap((source) => excerpts.get(source) ?? []);
}

/** Chooses up to `count` items at equal distances, including the last. */
function spreadEvenly<T>(items: readonly T[], count: number): T[] {
  const countChosen = (end: number): number => Math.floor((end * count) / items.length);
  return items.filter((_, at) => countChosen(at + 1) > countChosen(at));
}
