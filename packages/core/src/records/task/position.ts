// A task's position in its input, for error reports and `context.input`.
import { decodeUtf8 } from '../bytes/native-text.ts';
import { codecName } from '../codec/wire.ts';
import { recordText } from '../errors/describe.ts';
import { decodeTypedKey } from '../rows/typed-keys.ts';
import type { AnyJob } from '../job/any-job.ts';
import type { RecordRef } from '../errors/lisping-error.ts';

/** Updated in place for every record. `text` is lazy, because it is seldom needed. */
export interface Position {
  /**
   * For a `record`, `input` is its file and `offset` its byte offset. For a `key`, they are its
   * task and its index.
   */
  kind: RecordRef['kind'];
  input: string;
  offset: number;
  text: () => string;
}

/** Takes a snapshot of a position for an error. */
export function recordAt({ kind, input, offset, text }: Position): RecordRef {
  return { kind, input, offset, text: text() };
}

/**
 * Returns an encoded key as an error shows it. An internal encoding, which the user would not
 * recognize, is decoded.
 */
export function keyText(job: AnyJob, bytes: Uint8Array, start: number, end: number): string {
  const text = decodeUtf8(bytes, start, end);
  if (job.showKey) return job.showKey(text);
  return codecName(job.key) === 'ordered' ? recordText(decodeTypedKey(text)) : text;
}
