// Recognizes files that are not text, or are text in another encoding, by their first bytes.
// oxlint-disable no-control-regex -- the signatures are binary
import { LispingError } from '@lisping/core';
import type { Encoding } from './encodings.ts';

/** The number of bytes that the signatures cover. */
export const HEAD_BYTES = 512;

type Signature = readonly [pattern: Pick<RegExp, 'test'>, description: string, hint: string];

const rename = (suffix: string, command: string): string =>
  `Compression is detected by the file name. Give the file the suffix ${suffix}. If it has a compression suffix already, or comes from stdin, decompress it with \`${command}\`.`;
const decompress = (command: string): string => `Decompress it first, with \`${command}\`.`;
const extract = (command: string): string =>
  `Extract it with \`${command}\`, and use the extracted files as the input.`;
const convert = (tool: string): string =>
  `Lisping has no format for it. Export it as Parquet, CSV or JSON Lines, for example with ${tool}, and read that with parquet(), csv() or jsonLines().`;
const readWith = (format: string): string =>
  `Read it with ${format}(). \`lisping head FILE\` shows its first records, and the call to use.`;
const AS_BYTES = 'To get the bytes of each file, use `wholeFiles({ bytes: true })`.';
const EXCLUDE = `Choose an input pattern that matches only the text files. ${AS_BYTES}`;

/**
 * The first page starts with its header or, if that is encrypted, with the header's length. Thrift
 * writes the header's first field as 0x15, or in its long form as 0x05 0x02.
 */
export const PARQUET: RegExp = /^PAR[1E](\x15|\x05\x02|[^]{2}\0\0)/;
export const ORC: RegExp = /^ORC[^]*[\0\x04-\x08]/;
export const AVRO: RegExp = /^Obj\x01[^]*(\x16avro\.schema|\0)/;
export const SEQUENCE_FILE: RegExp = /^SEQ[\x04-\x06]/;

/**
 * The patterns match the head decoded as Latin-1. A magic number that is also a word counts only
 * with the binary data that follows it. That excludes 0x01 to 0x03, which are Hive's delimiters.
 * No regular expression tells CR from LF, since Hadoop Streaming does not.
 */
const BINARY: readonly Signature[] = [
  [PARQUET, 'a Parquet file', readWith('parquet')],
  [AVRO, 'an Avro file', readWith('avro')],
  [SEQUENCE_FILE, 'a Hadoop SequenceFile', readWith('sequenceFile')],
  [ORC, 'an ORC file', readWith('orc')],
  [/^ARROW1\0\0/, 'an Arrow file', convert('pyarrow')],
  [/^RCF\x01[^]*\0/, 'an RCFile', convert('Hive')],
  [/^SQLite format 3\0/, 'an SQLite database', convert('`sqlite3 -csv`')],
  [/^\x1f\x8b\x08/, 'gzip data', rename('.gz', 'gzip -dc')],
  [/^x[\x9c\xda][^]*[\0\x04-\x08]/, 'zlib data', rename('.deflate', 'pigz -dzc')],
  // The headers of levels 0 to 5 also start ordinary text, so they need more evidence.
  [/^x[\x01^](?=[^]*[\x80-\xff])[^]*[\0\x10-\x19]/, 'zlib data', rename('.deflate', 'pigz -dzc')],
  [
    { test: isHadoopSnappy },
    "snappy data in Hadoop's framing",
    rename('.snappy', 'hadoop fs -text'),
  ],
  [/^BZh[1-9](1AY&SY|\x17rE8P\x90)/, 'bzip2 data', rename('.bz2', 'bzip2 -dc')],
  [/^\x28\xb5\x2f\xfd/, 'zstd data', rename('.zst', 'zstd -dc')],
  [/^\xfd7zXZ\0/, 'xz data', decompress('xz -d')],
  [/^\x04\x22\x4d\x18/, 'LZ4 data', decompress('lz4 -d')],
  [/^\x89LZO\0/, 'LZO data', decompress('lzop -d')],
  [/^\x1f\x9d/, 'compress (.Z) data', decompress('uncompress')],
  [/^\xff\x06\0\0sNaPpY|^\x82SNAPPY\0/, 'snappy data', decompress('snzip -d')],
  [
    /^PK\x03\x04[^]{26}(\[Content_Types\]\.xml|_rels\/|docProps\/|xl\/|mimetypeapplication\/vnd\.oasis)/,
    'a spreadsheet or another Office document',
    'Save the spreadsheet as CSV, and read that file.',
  ],
  [/^PK(\x03\x04|\x05\x06|\x07\x08)/, 'a ZIP archive', extract('unzip')],
  [/^[^]{257}ustar(\0| {2}\0)/, 'a tar archive', extract('tar -xf')],
  [/^7z\xbc\xaf\x27\x1c/, 'a 7-Zip archive', extract('7z x')],
  [/^Rar!\x1a\x07/, 'a RAR archive', extract('unrar x')],
  [
    /^\xd0\xcf\x11\xe0\xa1\xb1/,
    'a Microsoft Office file',
    `Save it as CSV or plain text. ${AS_BYTES}`,
  ],
  [/^%PDF-\d\.\d\s+%[\x80-\xff]/, 'a PDF file', `Extract its text with \`pdftotext\`. ${AS_BYTES}`],
  [/^\x89PNG[\r\n]/, 'a PNG image', EXCLUDE],
  [/^\xff\xd8\xff/, 'a JPEG image', EXCLUDE],
  [/^\x7fELF/, 'an executable', EXCLUDE],
];

/** The most that Hadoop puts in one chunk, with its default buffer of 256 KiB. */
const SNAPPY_CHUNK_BYTES = 218_422;

/**
 * Hadoop's framing has no magic number, but starts with three lengths that must agree: that of the
 * block, that of its first chunk when compressed, and that of the chunk's data, as a varint.
 */
function isHadoopSnappy(head: string): boolean {
  const varint = /^\0[^]{7}([\x80-\xff]{0,3}[\x01-\x7f])/.exec(head)?.[1];
  if (varint === undefined) return false;
  const data = Buffer.from(varint, 'latin1').reduceRight(
    (sum, byte) => sum * 128 + (byte & 0x7f),
    0,
  );
  const bytes = Buffer.from(head, 'latin1');
  const block = bytes.readUInt32BE(0);
  const compressed = bytes.readUInt32BE(4);
  const compressedMax = 32 + data + data / 6; // Snappy's worst case
  const isFirstChunk = data === block || (data === SNAPPY_CHUNK_BYTES && block > data);
  return isFirstChunk && compressed > varint.length && compressed <= compressedMax;
}

/** Byte order marks, and ASCII characters in UTF-16 without one. The first match counts. */
const ENCODINGS: readonly (readonly [pattern: RegExp, encoding: string])[] = [
  [/^\xef\xbb\xbf/, 'utf-8'],
  [/^\xff\xfe\0\0|^\0\0\xfe\xff/, 'utf-32'],
  [/^\xff\xfe|^([\t\n\r -~]\0){8}/, 'utf-16le'],
  [/^\xfe\xff|^(\0[\t\n\r -~]){8}/, 'utf-16be'],
];

/** Whether `assertText` accepts this start of a file as UTF-8. */
export function looksLikeUtf8(head: string): boolean {
  return describeNonText(head) === undefined;
}

/**
 * Says what a file is if it is not text in UTF-8, as in `an ORC file`. `head` is its start, as
 * Latin-1.
 */
export function describeNonText(head: string): string | undefined {
  const encoding = encodingOf(head) ?? 'utf-8';
  const [, binary] = BINARY.find(([pattern]) => pattern.test(head)) ?? [];
  return binary ?? (encoding === 'utf-8' ? undefined : `${encoding.toUpperCase()} text`);
}

function encodingOf(head: string): string | undefined {
  return ENCODINGS.find(([pattern]) => pattern.test(head))?.[1];
}

/**
 * Checks the start of a file, given as Latin-1. `format` is the name of its format.
 *
 * @throws `LISPING_E_INPUT_NOT_TEXT` unless the file can be text in `encoding`.
 */
export function assertText(file: string, head: string, format: string, encoding: Encoding): void {
  const binary = BINARY.find(([pattern]) => pattern.test(head));
  if (binary !== undefined) {
    const [, description, hint] = binary;
    const message = `Cannot read ${file} as text: it is ${description}`;
    throw new LispingError('LISPING_E_INPUT_NOT_TEXT', message, { hint });
  }
  const found = encodingOf(head);
  if (found === undefined || found === encoding.kind) return;
  const message = `Cannot read ${file} as ${encoding.name}: it is ${found.toUpperCase()} text`;
  const isReadable = found !== 'utf-32' && format !== 'hive';
  throw new LispingError('LISPING_E_INPUT_NOT_TEXT', message, {
    hint: isReadable
      ? `Name its encoding, as in \`${format}({ encoding: '${found}' })\`.`
      : `Convert it with \`iconv -f ${found.toUpperCase()} -t UTF-8\`.`,
  });
}
