// Chooses how a job's input and pairs pass through unmodified Hadoop Streaming. The job properties
// and the child's settings are both derived from this choice, so they always agree.
import type { InputOutline, PassOutline } from '@lisping/core';

/**
 * How input reaches the mapper.
 * - `numbered-lines`: Hadoop splits the input into lines and sends each with its offset.
 * - `source`: the job supplies its own records, and the child ignores Hadoop's input.
 * - `manifest`: Hadoop sends a line that describes the split, and the child reads it from HDFS.
 */
export type InputMode = 'numbered-lines' | 'source' | 'manifest';

/**
 * How pairs are partitioned.
 * - `none`: the job is map-only.
 * - `hash`: HashPartitioner on the key.
 * - `first-field`: KeyFieldBasedPartitioner on the key of `key TAB value`.
 * - `token`: KeyFieldBasedPartitioner on a token that precedes the key (see token.ts).
 */
export type PartitionMode = 'none' | 'hash' | 'first-field' | 'token';

/**
 * Chooses the input mode of a pass. A Hadoop job has one mode, so Hadoop reads the input only if
 * all of it is lines.
 */
export function inputModeOf({ inputs }: Pick<PassOutline, 'inputs'>): InputMode {
  if (inputs.length === 1 && inputs[0]?.origin === null) return 'source';
  return inputs.every(isReadAsLines) ? 'numbered-lines' : 'manifest';
}

function isReadAsLines({ origin, splitting, acceptsLines }: InputOutline): boolean {
  return origin !== null && splitting === 'bytes' && acceptsLines === true;
}

export function partitionModeOf(shuffle: PassOutline['shuffle'], reduces: number): PartitionMode {
  if (reduces === 0) return 'none';
  if (shuffle.hasPartitioner) return 'token';
  if (!shuffle.sortsValues) return 'hash';
  return ALWAYS_UTF8.has(shuffle.keyCodec) ? 'first-field' : 'token';
}

/**
 * The key codecs that always produce valid UTF-8, and so need no token. The field partitioner
 * decodes keys as UTF-8, so it would hash invalid bytes as U+FFFD.
 */
const ALWAYS_UTF8 = new Set(['text', 'int', 'json', 'sortableInt', 'sortableNumber', 'ordered']);
