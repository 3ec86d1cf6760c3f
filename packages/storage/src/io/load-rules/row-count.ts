// Counts the rows of Parquet files, and reads a bounded number of footers to do so.
import { requestAll } from '../in-parallel.ts';

export interface CountableFile {
  /** In bytes. */
  readonly size: number;
  /** The number of rows, if it is known without reading the file. */
  readonly rows?: number | null | undefined;
  /** Reads the number of rows from the file's footer. Returns null if the file is not Parquet. */
  readonly readRows: () => Promise<number | null>;
}

export interface RowCount {
  readonly count: number;
  readonly isEstimate: boolean;
}

/** A file that stands for `weight` files like it. */
interface Sampled {
  readonly file: CountableFile;
  readonly weight: number;
}

/** Returns the total rows of `files`, or null if one that it reads is not Parquet. */
export async function countRows(
  files: readonly CountableFile[],
  footersMax: number,
): Promise<RowCount | null> {
  const unknown = files.filter(({ rows }) => typeof rows !== 'number');
  const isEstimate = unknown.length > footersMax;
  const sample = isEstimate
    ? sampleBySize(unknown, footersMax)
    : unknown.map((file) => ({ file, weight: 1 }));
  const counted = await requestAll(sample, async ({ file, weight }) => ({
    rows: await file.readRows(),
    weight,
  }));
  let count = files.reduce((sum, { rows }) => sum + (rows ?? 0), 0);
  for (const { rows, weight } of counted) {
    if (rows === null) return null;
    count += rows * weight;
  }
  return { count: Math.round(count), isEstimate };
}

/**
 * Takes a systematic sample with probability proportional to size (Madow, 1949). The files are
 * lined up by size, and their bytes are cut into `count` equal shares. The file in the middle of a
 * share stands for that share. So neither many tiny files nor one huge file can distort the total.
 */
function sampleBySize(files: readonly CountableFile[], count: number): Sampled[] {
  const shareBytes = files.reduce((sum, { size }) => sum + size, 0) / count;
  const sample: Sampled[] = [];
  let start = 0;
  for (const file of files.toSorted((a, b) => a.size - b.size)) {
    const shares = Math.round((start + file.size) / shareBytes) - Math.round(start / shareBytes);
    if (shares > 0) sample.push({ file, weight: (shares * shareBytes) / file.size });
    start += file.size;
  }
  return sample;
}
