// Shows the rows that one pass writes for the next, which users never see in their encoded form.
import { recordText } from '../errors/describe.ts';
import type { RowCodec } from './row-codec.ts';

/** Decodes a line for a message. A line that is not a row, such as an empty one, stays as it is. */
export function showEncodedRow(line: string, codec: RowCodec): string {
  try {
    return recordText(codec.fromText(line));
  } catch {
    return line;
  }
}
