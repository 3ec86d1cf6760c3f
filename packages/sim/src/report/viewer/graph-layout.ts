/**
 * Lays out a graph in columns, from left to right, as in Sugiyama's layered drawing.
 *
 * For example, if pass 1 reads `sales`, and pass 2 joins the result with `shops`, both inputs are
 * in column 0, and the passes in columns 1 and 2. The edge from `shops` crosses column 1 in a lane:
 * a gap beside the box of pass 1.
 */

/**
 * The size of a lane, which is laid out as an empty box so that its edge avoids the real boxes.
 * Sizes are in pixels.
 */
const LANE = { width: 0, height: 0 };
const GAP = { x: 40, y: 10 };
const ARROWHEAD = 'm-6 -4l6 4l-6 4';

export interface Size {
  readonly width: number;
  readonly height: number;
}

interface Box extends Size {
  readonly x: number;
  /** The distance of its center below the graph's middle. */
  readonly y: number;
}

interface SizedNode {
  /** The indexes of the nodes that it reads, all of which precede it. */
  readonly reads: readonly number[];
  readonly size: Size;
}

/** What a column holds: a node, or a lane for the edges of an earlier node. */
interface Item {
  readonly kind: 'node' | 'lane';
  readonly node: number;
  readonly size: Size;
  /** The boxes in the previous column from which its edges come. */
  readonly sources: readonly Box[];
}

interface PlacedItem extends Item {
  readonly box: Box;
}

/**
 * Returns a box for each node, the edges as one SVG path, and half the graph's height as `middle`.
 */
export function layOut(nodes: readonly SizedNode[]): {
  boxes: Box[];
  edges: string;
  middle: number;
} {
  const columnByNode = assignColumns(nodes);
  const columns: PlacedItem[][] = [];
  let x = 0;
  for (let column = 0; columnByNode.includes(column); column++) {
    const items = listItems(nodes, columnByNode, column, columns.at(-1) ?? []);
    columns.push(stack(orderBySources(items), x));
    x += Math.max(...items.map(({ size }) => size.width)) + GAP.x;
  }
  const placed = columns.flat();
  const placedNodes = placed.filter(({ kind }) => kind === 'node').sort((a, b) => a.node - b.node);
  return {
    boxes: placedNodes.map(({ box }) => box),
    edges: placed.map(drawEdges).join(''),
    middle: Math.max(0, ...columns.map(heightOf)) / 2,
  };
}

/** Puts each node in the first column after all the nodes that it reads. */
function assignColumns(nodes: readonly SizedNode[]): number[] {
  const columns: number[] = [];
  for (const { reads } of nodes) columns.push(Math.max(0, ...reads.map((at) => columns[at]! + 1)));
  return columns;
}

function listItems(
  nodes: readonly SizedNode[],
  columnByNode: readonly number[],
  column: number,
  previousColumn: readonly PlacedItem[],
): Item[] {
  const previousBoxes = new Map(previousColumn.map(({ node, box }) => [node, box]));
  const laterNodes = nodes.filter((_, node) => columnByNode[node]! > column);
  const readLater = new Set(laterNodes.flatMap(({ reads }) => reads));
  return nodes.flatMap(({ reads, size }, node): Item[] => {
    if (columnByNode[node] === column)
      return [{ kind: 'node', node, size, sources: reads.map((at) => previousBoxes.get(at)!) }];
    const source = previousBoxes.get(node);
    if (source === undefined || !readLater.has(node)) return [];
    return [{ kind: 'lane', node, size: LANE, sources: [source] }];
  });
}

/** Orders a column by the mean vertical position of each item's sources, to reduce crossings. */
function orderBySources(items: readonly Item[]): Item[] {
  const meanY = ({ sources }: Item): number =>
    sources.reduce((sum, { y }) => sum + y / sources.length, 0);
  return items.toSorted((a, b) => meanY(a) - meanY(b));
}

/** Places the items below each other, centered on the graph's middle. */
function stack(items: readonly Item[], x: number): PlacedItem[] {
  const placed: PlacedItem[] = [];
  let top = -heightOf(items) / 2;
  for (const item of items) {
    placed.push({ ...item, box: { ...item.size, x, y: top + item.size.height / 2 } });
    top += item.size.height + GAP.y;
  }
  return placed;
}

function heightOf(items: readonly Item[]): number {
  return items.reduce((sum, { size }) => sum + size.height + GAP.y, -GAP.y);
}

/** Returns the SVG path of the edges that lead to an item. */
function drawEdges({ kind, sources, box }: PlacedItem): string {
  const bend = box.x - GAP.x / 2;
  const curves = sources.map(
    ({ x, y, width }) =>
      `M${x + width} ${y}H${box.x - GAP.x}C${bend} ${y} ${bend} ${box.y} ${box.x} ${box.y}`,
  );
  return curves.join('') + (kind === 'node' && sources.length > 0 ? ARROWHEAD : '');
}
