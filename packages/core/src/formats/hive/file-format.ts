// Tells the format of a file in a Hive table from its bytes, since a name such as `000000_0` says
// nothing.
import type { RangeReader } from '@lisping/core';
import { assertText, AVRO, HEAD_BYTES, PARQUET, SEQUENCE_FILE } from '../text/signatures.ts';

/** The formats of `STORED AS` that Lisping reads, by the names of their functions. */
export type FileFormat = 'text' | 'sequenceFile' | 'avro' | 'orc' | 'parquet';

const ORC_MAGIC = 'ORC';

/** @throws `LISPING_E_INPUT_NOT_TEXT` for a file in another binary format, such as an RCFile. */
export function* detectFileFormat(path: string, size: number): RangeReader<FileFormat> {
  if (size === 0) return 'text';
  const head = yield* readLatin1(0, Math.min(size, HEAD_BYTES));
  if (PARQUET.test(head)) return 'parquet';
  if (AVRO.test(head)) return 'avro';
  if (SEQUENCE_FILE.test(head)) return 'sequenceFile';
  if (head.startsWith(ORC_MAGIC)) return (yield* isOrc(head, size)) ? 'orc' : 'text';
  assertText(path, head, 'hive', { kind: 'utf-8', name: 'utf-8' });
  return 'text';
}

/**
 * Tells ORC from text that starts with a word such as ORCHARD. An ORC file has its magic number
 * again before its last byte.
 */
function* isOrc(head: string, size: number): RangeReader<boolean> {
  if (head.includes('\0') || size === ORC_MAGIC.length) return true;
  const tail = yield* readLatin1(size - ORC_MAGIC.length - 1, ORC_MAGIC.length + 1);
  return tail.startsWith(ORC_MAGIC) && !tail.endsWith('\n');
}

function* readLatin1(start: number, length: number): RangeReader<string> {
  return Buffer.from(yield { start, length }).toString('latin1');
}
