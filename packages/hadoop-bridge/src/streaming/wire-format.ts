// Chooses how a job's input and pairs pass through unmodified Hadoop Streaming. The job properties
// and the child's settings are both derived from this choice, so they always agree.
import { codecName, LispingError, type AnyJob } from '@lisping/core';
import { inputFormatOf } from '@lisping/formats';

/**
 * How input reaches the mapper.
 * - `numbered-lines`: Hadoop splits the input into lines and sends each with its offset.
 * - `whole-files`: Hadoop splits at LF, and the child reassembles the file byte for byte.
 * - `undivided-files`: Hadoop sends each file as one record. It does not report the decompressed
 *   length of a file, without which `whole-files` cannot tell whether the file ends with LF.
 * - `source`: the job supplies its own records, and the child ignores Hadoop's input.
 */
export type InputMode = 'numbered-lines' | 'whole-files' | 'undivided-files' | 'source';

/**
 * How pairs are partitioned.
 * - `none`: the job is map-only.
 * - `hash`: HashPartitioner on the key.
 * - `first-field`: KeyFieldBasedPartitioner on the key of `key TAB value`.
 * - `token`: KeyFieldBasedPartitioner on a token that precedes the key (see token.ts).
 */
export type PartitionMode = 'none' | 'hash' | 'first-field' | 'token';

/** @throws LISPING_E_FORMAT if Hadoop Streaming cannot feed the job's input format. */
export function inputModeOf(job: AnyJob, hasCompressedInput = false): InputMode {
  if (job.source !== null) return 'source';
  const format = inputFormatOf(job);
  if (format.openNumbered !== undefined) return 'numbered-lines';
  // A final LF makes no difference to CSV, whose files may be too large for one record.
  const needsLastByte = hasCompressedInput && format.name !== 'csv';
  if (!format.splittable) return needsLastByte ? 'undivided-files' : 'whole-files';
  throw new LispingError(
    'LISPING_E_FORMAT',
    `Input format ${format.name} has its own split rules, which Hadoop Streaming does not support`,
    {
      hint: 'Set `splittable: false` on the format, or implement openNumbered if its records are lines.',
    },
  );
}

export function partitionModeOf(job: AnyJob, reduces: number): PartitionMode {
  if (reduces === 0) return 'none';
  if (job.partition !== null) return 'token';
  if (!job.sortValues) return 'hash';
  return ALWAYS_UTF8.has(codecName(job.key)) ? 'first-field' : 'token';
}

/** The field partitioner decodes keys as UTF-8, so it would hash invalid bytes as U+FFFD. */
const ALWAYS_UTF8 = new Set(['text', 'int', 'json', 'sortableInt', 'sortableNumber']);
