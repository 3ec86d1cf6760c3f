/**
 * Writes part files for the oracle, the sequential run with which a simulation's output is
 * compared. It implements the default text format again, so that it cannot share a bug with the
 * engine.
 */
import { isOutputFormat, json, type AnyJob, type PartFormatter } from '@lisping/core';
import { byteString, encode, latin1, nameOf } from './encoding.ts';

/**
 * Collects the output of one task. A header precedes the first record, and a footer follows the
 * last.
 */
export class PartWriter {
  private readonly job: AnyJob;
  private readonly formatter: PartFormatter | null;
  /** Latin-1 strings of the bytes. */
  private readonly lines: string[] = [];

  constructor(job: AnyJob) {
    this.job = job;
    this.formatter = isOutputFormat(job.output) ? job.output.openOutput() : null;
  }

  write(key: unknown, value: unknown): void {
    if (key === undefined) throw new TypeError('The key is undefined');
    const { job, formatter, lines } = this;
    const isFirst = lines.length === 0;
    if (formatter === null) lines.push(formatLine(job, key, value, isFirst));
    else
      lines.push(bytesOf(isFirst ? formatter.header : '') + bytesOf(formatter.format(key, value)));
  }

  finish(): Uint8Array {
    const footer = this.lines.length === 0 ? '' : (this.formatter?.footer?.() ?? '');
    return Buffer.from(this.lines.join('') + bytesOf(footer), 'latin1');
  }
}

function bytesOf(piece: string | Uint8Array): string {
  return typeof piece === 'string' ? byteString(piece) : latin1(piece);
}

function formatLine(job: AnyJob, key: unknown, value: unknown, isFirst: boolean): string {
  const field = formatField(job, key, 'key', value === undefined ? /[\n\r]/g : /[\n\r\t]/g);
  // `escapesBackslash` means that the next pass of a pipeline reads this part. That pass drops one
  // byte order mark from the start, so a mark that belongs to the first key is written twice.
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
