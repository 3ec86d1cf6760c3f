// Writes a mapper's pairs as `key TAB value LF` or `token TAB key TAB value LF`. The token is a
// short prefix that Hadoop's partitioner hashes to the reducer that Lisping has chosen for the key.
import type { StreamingOutput } from '@lisping/core';
import type { ChildSettings } from './plan.ts';
import type { ByteOutput } from './standard-output.ts';
import { partitionToken } from './token.ts';

/** Connects a map attempt's output to Hadoop. */
export function createPairOutput(settings: ChildSettings, out: ByteOutput): StreamingOutput {
  const { pairs, reduces, combineBytes } = settings;
  return {
    combineBytes,
    tokens:
      pairs === 'token'
        ? Array.from({ length: reduces }, (_, partition) => partitionToken(partition, reduces))
        : null,
    lines: (bytes, length) => out.write(bytes, 0, length),
  };
}
