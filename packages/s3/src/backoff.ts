// The pauses between the attempts of a request to S3 or to a REST catalog: none, and then about 0.4, 0.8, 1.6 and 3.2 s.
// Each client decides which requests are safe to repeat.

export const ATTEMPTS_MAX = 6;
const BACKOFF_MS = 200;

/** Returns the pause after a failed attempt, counted from 1. It varies, so that parallel tasks do not retry together. */
export function drawBackoffMs(attempt: number): number {
  // The first retry is immediate, because a server may close an idle connection at any time.
  if (attempt === 1) return 0;
  const jitter = 0.75 + Math.random() / 2;
  return Math.round(BACKOFF_MS * 2 ** (attempt - 1) * jitter);
}
