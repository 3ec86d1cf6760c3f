// Counts the records of a part from its bytes, since Hadoop reports only the total of a job.
import { isOutputFormat, type AnyJob } from '@lisping/core';

const LF = 0x0a;

export interface RecordCounter {
  add(chunk: Uint8Array): void;
  count(): number;
}

/** Counts lines, except the header and the quoted line breaks of a job's `output` format. */
export function createRecordCounter(output: AnyJob['output']): RecordCounter {
  const formatter = isOutputFormat(output) ? output.openOutput() : null;
  const quote = formatter?.quote?.charCodeAt(0);
  let headerBytesLeft = Buffer.byteLength(formatter?.header ?? '');
  let [ended, last, isQuoted] = [0, LF, false];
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
        if (body[at] === quote) isQuoted = !isQuoted;
        else if (body[at] === LF && !isQuoted) ended++;
      }
    },
    count: () => (last === LF ? ended : ended + 1),
  };
}
