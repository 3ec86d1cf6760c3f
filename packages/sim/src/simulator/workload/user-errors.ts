/** Describes exceptions from the job's own code. */

/**
 * Returns the message of anything that user code can throw, including values with no `toString`.
 */
export function messageOf(thrown: unknown): string {
  if (thrown instanceof Error) return thrown.message;
  try {
    return String(thrown);
  } catch {
    return 'an object';
  }
}
