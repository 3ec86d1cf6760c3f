// Collects the rows of a run on a table, whose order depends on the random names of its files.

export async function sortById<R extends { id: number }>(
  running: Promise<AsyncIterable<R>>,
): Promise<R[]> {
  const rows = await Array.fromAsync(await running);
  return rows.sort((a, b) => a.id - b.id);
}
