// Writes the ORC input of `types.ts` with pyarrow, since Lisping only reads that format.
import { execFileSync, spawnSync } from 'node:child_process';

const CONVERT = `import sys
from pyarrow import BufferReader, orc, parquet
table = parquet.ParquetFile(BufferReader(sys.stdin.buffer.read())).read()
orc.write_table(table, sys.stdout.buffer, compression="snappy")`;

/** Converts a Parquet file. Returns null if `python3` has no pyarrow. */
export function orcFile(parquetFile: Buffer): Buffer | null {
  if (spawnSync('python3', ['-c', 'import pyarrow']).status !== 0) return null;
  return execFileSync('python3', ['-c', CONVERT], { input: parquetFile, maxBuffer: Infinity });
}
