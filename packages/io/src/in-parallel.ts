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
