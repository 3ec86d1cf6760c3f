// Counts the records of a part from its bytes, since Hadoop reports only the total of a job.
import type { FileFormatOutline } from '@lisping/core';

export type TextFormat = Extract<FileFormatOutline, { kind: 'text' }>;

const LF = 0x0a;

export interface RecordCounter {
  add(chunk: Uint8Array): void;
  count(): number;
}

/** Counts lines, except the header and the quoted line breaks of a job's `output` format. */
export function createRecordCounter(format: TextFormat): RecordCounter {
  const quote = format.quote?.charCodeAt(0);
  const escape = format.escape?.charCodeAt(0);
  let headerBytesLeft = Buffer.byteLength(format.header);
  let ended = 0;
  let last = LF;
  let isQuoted = false;
  let isEscaped = false;
  return {
    add(chunk) {
      const body = chunk.subarray(headerBytesLeft);
      headerBytesLeft -= chunk.length - body.length;
      last = body.at(-1) ?? last;
      if (quote === undefined) {
        for (let at = body.indexOf(LF); at !== -1; at = body.indexOf(LF, at + 1)) ended++;
        return;
      }
      for (let at = 0; at < body.length; at++) {
        if (isEscaped) isEscaped = false;
        else if (isQuoted && body[at] === escape) isEscaped = true;
        else if (body[at] === quote) isQuoted = !isQuoted;
        else if (body[at] === LF && !isQuoted) ended++;
      }
    },
    count: () => (last === LF ? ended : ended + 1),
  };
}
