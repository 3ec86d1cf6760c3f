// Reads the results of `run()` into an array, as `Array.fromAsync` does from Node 22 on.

export async function collect<T>(results: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const result of results) all.push(result);
  return all;
}
