/**
 * The limits that keep every control message below 256 KB of JSON. Lists that grow with a job are
 * paginated. These limits cover the values that users and their code choose.
 */
import { encodeUtf8, formatCount, LispingError, shorten, type SourceRef } from '@lisping/core';
import type { JobSpec, TaskCounters, TaskError } from './plan.ts';

/** The most slots that a host may give a replica. A heartbeat lists the attempts in all of them. */
export const MAX_SLOTS = 256;
/**
 * The budget for a task's buffers. It is the same on every replica, because it determines the runs
 * of a map's output, and two attempts with different output count as a nondeterministic job.
 */
export const TASK_MEMORY_BYTES: number = 256 * 2 ** 20;
/** A map's report has a checksum and a length per reduce. */
const MAX_REDUCES = 5_000;
const MAX_PARAMETER_BYTES = 100_000;
const MAX_COUNTER_BYTES = 100_000;
/** In UTF-16 code units, each of which takes up to six bytes of JSON. */
const MAX_ERROR_MESSAGE_LENGTH = 8_000;

/**
 * Checks that a job's messages will fit the limit. A host calls this before it submits or plans a
 * job. The simulator does not, because workload models may be larger.
 *
 * @throws `LISPING_E_CLUSTER_LIMIT` if the job has too many reduces or too large parameters.
 */
export function checkJobLimits({
  reduces,
  parameters,
}: Pick<JobSpec, 'reduces' | 'parameters'>): void {
  if (reduces > MAX_REDUCES) {
    const message = `The job has ${formatCount(reduces)} reduce tasks, and the limit is ${formatCount(MAX_REDUCES)}`;
    throw new LispingError('LISPING_E_CLUSTER_LIMIT', message, { hint: 'Lower --reduces.' });
  }
  const bytes = jsonBytes(parameters);
  if (bytes > MAX_PARAMETER_BYTES) {
    const message = `The job's parameters take ${formatCount(bytes)} bytes, and the limit is ${formatCount(MAX_PARAMETER_BYTES)}`;
    const hint = 'Put large values into a module that the job imports.';
    throw new LispingError('LISPING_E_CLUSTER_LIMIT', message, { hint });
  }
}

/** Returns an error if the counters of a task or job are too large to send, and otherwise null. */
export function counterLimitError(counters: TaskCounters): TaskError | null {
  // Most counters are far below the limit, which an upper bound shows without encoding them.
  // A code unit takes at most 6 bytes of JSON, a number 25, and the punctuation of an entry 4.
  let bound = 2;
  for (const name in counters) bound += 6 * name.length + 29;
  if (bound <= MAX_COUNTER_BYTES) return null;
  const bytes = jsonBytes(counters);
  if (bytes <= MAX_COUNTER_BYTES) return null;
  return {
    code: 'LISPING_E_CLUSTER_LIMIT',
    message: `The job's counters take at least ${formatCount(bytes)} bytes, and the limit is ${formatCount(MAX_COUNTER_BYTES)}`,
    hint: 'Use fewer counter names. To count by key, emit the key and sum in reduce.',
  };
}

/**
 * Truncates an error's message to `maxLength`, and each of its other texts to a quarter of that.
 */
export function shortenError(
  error: TaskError,
  maxLength: number = MAX_ERROR_MESSAGE_LENGTH,
): TaskError {
  const { message, hint, record, where, printed } = error;
  const short = (text: string): string => shorten(text, maxLength / 4);
  return {
    ...error,
    message: shorten(message, maxLength),
    ...(hint !== undefined && { hint: short(hint) }),
    ...(record && { record: { ...record, input: short(record.input), text: short(record.text) } }),
    ...(where && { where: shortenSource(where, maxLength / 4) }),
    ...(printed !== undefined && { printed: printed.slice(-maxLength / 4) }),
  };
}

/** Truncates the paths of a location, so that together they have at most `maxLength`. */
function shortenSource(where: SourceRef, maxLength: number): SourceRef {
  const { file, library } = where;
  if (library === undefined) return { ...where, file: shorten(file, maxLength) };
  const half = maxLength / 2;
  return { ...where, file: shorten(file, half), library: shortenSource(library, half) };
}

/** Returns the length of a value's JSON in UTF-8. */
export function jsonBytes(value: unknown): number {
  return encodeUtf8(JSON.stringify(value)).length;
}
