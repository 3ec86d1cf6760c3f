// A concurrency-limited map over promises.

/**
 * Maps `items` with at most `concurrency` calls in flight, and returns the results in order. The
 * first failure aborts `stop` and prevents further calls. It is thrown once the running calls have
 * settled.
 */
export async function inParallel<T, R>(
  concurrency: number,
  items: readonly T[],
  work: (item: T, stop: AbortSignal) => Promise<R>,
): Promise<R[]> {
  const results: R[] = [];
  const failures: unknown[] = [];
  const stop = new AbortController();
  let next = 0;
  const worker = async (): Promise<void> => {
    for (let index = next++; index < items.length && failures.length === 0; index = next++) {
      try {
        results[index] = await work(items[index]!, stop.signal);
      } catch (error) {
        failures.push(error);
        stop.abort();
      }
    }
  };
  await Promise.all(Array.from({ length: concurrency }, worker));
  if (failures.length > 0) throw failures[0];
  return results;
}

/** The most requests that the planning of a run has in flight. */
export const REQUESTS_MAX = 16;

/**
 * Maps `items` with at most `REQUESTS_MAX` calls in flight. The result is that of a sequential
 * loop: it throws the error of the first item that fails, even if a later item has failed sooner.
 */
export async function requestAll<T, R>(
  items: readonly T[],
  request: (item: T) => Promise<R>,
): Promise<R[]> {
  const started: Promise<R>[] = [];
  const start = (item: T): Promise<R> => {
    const result = request(item);
    started.push(result);
    return result;
  };
  try {
    return await inParallel(Math.min(REQUESTS_MAX, items.length), items, start);
  } catch (error) {
    for (const result of started) await result;
    throw error;
  }
}
