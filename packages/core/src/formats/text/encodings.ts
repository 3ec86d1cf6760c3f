// The character encodings of text formats. iconv-lite decodes all but UTF-8, and is loaded only if
// a program names one of them. Node's TextDecoder is not used, since its results differ between
// builds of Node.
//
// iconv-lite stays at 0.7. Version 1 decodes latin1, KOI8-U and GBK to other characters, which
// would change the rows of existing programs.
import { LispingError } from '@lisping/core';
import { iconv } from '../libraries.ts';
import type { RecordLimitOption } from './record-limit.ts';

/** The options that all text formats share. */
export interface TextOptions extends RecordLimitOption {
  /**
   * The character encoding of the files: `utf-8`; a single-byte encoding, such as `latin1`,
   * `windows-1252`, `iso-8859-15` or `koi8-r`; or `utf-16le`, `utf-16be`, `big5`, `shift_jis`,
   * `euc-jp`, `gbk`, `gb18030` or `euc-kr`, whose files are not splittable. [default: `utf-8`]
   */
  readonly encoding?: string;
}

/** A supported encoding. iconv-lite knows it by its `name`, which messages also show. */
export interface Encoding {
  readonly kind: 'utf-8' | 'utf-16le' | 'utf-16be' | 'single-byte' | 'multi-byte';
  readonly name: string;
}

/**
 * The multi-byte encodings, with their labels in lower case and without punctuation. As in
 * browsers, a label stands for the superset that Windows writes. @lisping/runtime/bundle chooses
 * the tables of a bundle by these names.
 */
const MULTI_BYTE_LABELS = {
  big5: ['big5', 'big5hkscs'],
  cp950: ['cp950', 'ms950', 'windows950'],
  shift_jis: ['shiftjis', 'sjis', 'cp932', 'ms932', 'windows932', 'windows31j'],
  'euc-jp': ['eucjp'],
  gbk: ['gbk', 'gb2312', 'euccn', 'cp936', 'ms936', 'windows936'],
  gb18030: ['gb18030'],
  'euc-kr': ['euckr', 'ksc56011987', 'uhc', 'cp949', 'ms949', 'windows949'],
};

/**
 * Looks up an encoding, ignoring case and punctuation.
 *
 * @throws `LISPING_E_FORMAT` if it is not supported.
 */
export function findEncoding(format: string, name: unknown = 'utf-8'): Encoding {
  const key = typeof name === 'string' ? name.toLowerCase().replaceAll(/[-_ ]/g, '') : '';
  if (key === 'utf8') return { kind: 'utf-8', name: 'UTF-8' };
  if (key === 'utf16le') return { kind: 'utf-16le', name: 'UTF-16LE' };
  if (key === 'utf16be') return { kind: 'utf-16be', name: 'UTF-16BE' };
  const multiByte = Object.entries(MULTI_BYTE_LABELS).find(([, labels]) => labels.includes(key));
  if (multiByte !== undefined) return { kind: 'multi-byte', name: multiByte[0] };
  if (isSingleByte(key)) return { kind: 'single-byte', name: String(name) };
  const message = `Invalid ${format}() options: unsupported encoding ${JSON.stringify(name)}`;
  throw new LispingError('LISPING_E_FORMAT', message, {
    hint: 'Supported: utf-8, utf-16le, utf-16be, latin1, windows-1250 to windows-1258, iso-8859-N, koi8-r, cp437, cp850, macintosh, big5, shift_jis, euc-jp, gbk, gb18030 and euc-kr. Convert other files with `iconv -t UTF-8`.',
  });
}

/**
 * Returns whether a byte of another character can equal a delimiter. Such a file is decoded before
 * it is scanned, and is not split.
 */
export function isMultiByte({ kind }: Encoding): boolean {
  return kind !== 'utf-8' && kind !== 'single-byte';
}

/** Accepts only supersets of ASCII, on which the line splitter relies. */
function isSingleByte(name: string): boolean {
  const library = iconv();
  // Only the single-byte codec has a `decodeBuf`.
  if (!library.encodingExists(name) || !('decodeBuf' in library.getCodec(name))) return false;
  const ascii = Buffer.from(Array.from({ length: 128 }, (_, byte) => byte));
  return library.decode(ascii, name) === ascii.toString();
}
