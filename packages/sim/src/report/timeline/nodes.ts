// The order of the nodes of a simulation in a report or a trace viewer.

/** The nodes that run no tasks, which come first. */
export const FIXED_NODES: readonly string[] = ['world', 'client', 'store', 'primary', 'successor'];

const NUMERIC_ORDER = new Intl.Collator('en', { numeric: true });

export function compareNodes(a: string, b: string): number {
  return rankOf(a) - rankOf(b) || NUMERIC_ORDER.compare(a, b);
}

function rankOf(name: string): number {
  const index = FIXED_NODES.indexOf(name);
  return index < 0 ? FIXED_NODES.length : index;
}
