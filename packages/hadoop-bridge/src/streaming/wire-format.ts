// Chooses how a job's input and pairs pass through unmodified Hadoop Streaming. The job properties
// and the child's settings are both derived from this choice, so they always agree.
import type { InputOutline, PassOutline } from '@lisping/core';

/**
 * How input reaches the mapper.
 * - `numbered-lines`: Hadoop splits the input into lines and sends each with its offset.
 * - `whole-files`: Hadoop splits at LF, and the child reassembles the file byte for byte.
 * - `undivided-files`: Hadoop sends each file as one record. It does not report the decompressed
 *   length of a file, without which `whole-files` cannot tell whether the file ends with LF.
 * - `source`: the job supplies its own records, and the child ignores Hadoop's input.
 * - `manifest`: Hadoop sends a line that describes the split, and the child reads it from HDFS.
 */
export type InputMode =
  'numbered-lines' | 'whole-files' | 'undivided-files' | 'source' | 'manifest';

/**
 * How pairs are partitioned.
 * - `none`: the job is map-only.
 * - `hash`: HashPartitioner on the key.
 * - `first-field`: KeyFieldBasedPartitioner on the key of `key TAB value`.
 * - `token`: KeyFieldBasedPartitioner on a token that precedes the key (see token.ts).
 */
export type PartitionMode = 'none' | 'hash' | 'first-field' | 'token';

/** A Hadoop job has one mode, so inputs that need different ones get a manifest. */
export function inputModeOf(
  { inputs }: Pick<PassOutline, 'inputs'>,
  hasCompressedInput = false,
): InputMode {
  const [mode, ...others] = inputs.map((each) => modeOf(each, hasCompressedInput));
  return others.every((other) => other === mode && mode !== 'source') ? mode! : 'manifest';
}

function modeOf(input: InputOutline, hasCompressedInput: boolean): InputMode {
  if (input.origin === null) return 'source';
  switch (input.splitting) {
    case 'bytes':
      return input.acceptsLines === true ? 'numbered-lines' : 'manifest';
    case 'format':
      return 'manifest';
    case 'none':
    case 'scan':
      return hasCompressedInput && input.ignoresFinalNewline !== true
        ? 'undivided-files'
        : 'whole-files';
  }
}

export function partitionModeOf(shuffle: PassOutline['shuffle'], reduces: number): PartitionMode {
  if (reduces === 0) return 'none';
  if (shuffle.hasPartitioner) return 'token';
  if (!shuffle.sortsValues) return 'hash';
  return ALWAYS_UTF8.has(shuffle.keyCodec) ? 'first-field' : 'token';
}

/** The field partitioner decodes keys as UTF-8, so it would hash invalid bytes as U+FFFD. */
const ALWAYS_UTF8 = new Set(['text', 'int', 'json', 'sortableInt', 'sortableNumber', 'ordered']);
