/** The oracle's own implementation of the text format of part files. */
import type { AnyJob } from '@lisping/core';
import { isOutputFormat, json } from '@lisping/core';
import { byteString, encode, latin1, nameOf } from './encoding.ts';

/** Formats one output line, as a Latin-1 string of its bytes. A header precedes the first one. */
export function formatLine(job: AnyJob, key: unknown, value: unknown, isFirst: boolean): string {
  if (key === undefined) throw new TypeError('The key is undefined');
  if (isOutputFormat(job.output)) {
    const part = job.output.openOutput();
    return byteString((isFirst ? part.header : '') + part.format(key, value));
  }
  const field = formatField(job, key, 'key', value === undefined ? /[\n\r]/g : /[\n\r\t]/g);
  // The next pass drops one byte order mark from the start of the part.
  const start = isFirst && job.escapesBackslash ? field.replace(/^\xef\xbb\xbf/, '$&$&') : field;
  if (value === undefined) return `${start}\n`;
  return `${start}\t${formatField(job, value, 'value', /[\n\r]/g)}\n`;
}

function formatField(
  { output, escapesBackslash }: AnyJob,
  item: unknown,
  role: 'key' | 'value',
  special: RegExp,
): string {
  if (output !== null && !isOutputFormat(output))
    return encode(output, item, nameOf(output) === 'json' ? 'value' : role).wire;
  const text = readable(item);
  return escapeSpecial(escapesBackslash ? text.replaceAll('\\', '\\\\') : text, special);
}

function readable(item: unknown): string {
  if (item instanceof Uint8Array) return latin1(item);
  return byteString(typeof item === 'string' ? item : json().encode(item).toString());
}

function escapeSpecial(text: string, special: RegExp): string {
  return text.replace(special, (c) => (c === '\n' ? '\\n' : c === '\r' ? '\\r' : '\\t'));
}
