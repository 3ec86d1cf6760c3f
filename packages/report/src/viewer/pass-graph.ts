/**
 * Draws a program's inputs, passes and outputs as a graph, from left to right. Clicking a pass selects it.
 *
 * For example, if pass 1 reads `sales`, and pass 2 joins the result with `shops`, both inputs are in column 0, and the
 * passes in columns 1 and 2. The edge from `shops` crosses column 1 in a lane: a gap beside the box of pass 1.
 */
import type { GraphNode } from '../format/report.ts';
import { button, h } from '../page/dom.ts';
import type { Run } from './model.ts';

/**
 * The size of a lane, which is laid out as an empty box so that its edge avoids the real boxes. Sizes are in pixels.
 */
const LANE = { width: 0, height: 0 };
const GAP = { x: 40, y: 10 };
const WIDTH_MAX = 300;
/** The graph shrinks to fit the page. Below this factor its text would be illegible, so it scrolls instead. */
const ZOOM_MIN = 0.45;
const PADDING = 26;
const HEIGHT = { data: 26, title: 30, line: 16 };
/** The space between the name and the rows of an operator, as in `pass-graph.css`. */
const OPERATOR_GAP = 10;
/** The font size of a fact, as in `pass-graph.css`. */
const FACT_SIZE = '12px';

interface Box {
  readonly x: number;
  /** The distance of its center below the graph's middle. */
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export class PassGraph {
  readonly element: HTMLElement = h('section', { class: 'passes', 'aria-label': 'Passes' });
  readonly #buttons = new Map<number, HTMLElement>();

  constructor(nodes: readonly GraphNode[], runs: readonly Run[], onRun: (run: number) => void) {
    if (nodes.length === 0) return;
    const { boxes, edges, middle } = layOut(nodes);
    const svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
    svg.appendChild(document.createElementNS(svg.namespaceURI, 'path')).setAttribute('d', edges);
    const sheet = h('div', {}, svg);
    const sheetWidth = Math.max(...boxes.map(({ x, width }) => x + width));
    sheet.style.width = `${sheetWidth}px`;
    sheet.style.height = `${2 * middle}px`;
    nodes.forEach(({ title, facts, operators, pass, status }, index) => {
      // A pass may have several runs. A click opens the last: a loop's last round, or the minimized version of a
      // failure.
      const run = runs.findLastIndex((each) => each.pass === pass);
      const element = pass === null ? h('div', { title }) : button('', title, () => onRun(run));
      element.append(h('b', {}, title), ...facts.map((fact) => h('span', {}, fact)));
      for (const [name, rows] of operators) {
        element.append(
          h('span', { class: 'operator', title: name }, h('span', {}, name), h('span', {}, rows)),
        );
      }
      element.className = status;
      element.toggleAttribute('disabled', pass !== null && run < 0);
      const { x, y, width, height } = boxes[index]!;
      for (const [name, value] of Object.entries({
        left: x,
        top: middle + y - height / 2,
        width,
        height,
      }))
        element.style.setProperty(name, `${value}px`);
      if (pass !== null) this.#buttons.set(pass, element);
      sheet.append(element);
    });
    this.element.append(sheet);
    new ResizeObserver(([entry]) => {
      const fitting = (entry?.contentRect.width ?? sheetWidth) / sheetWidth;
      sheet.style.zoom = String(Math.min(1, Math.max(ZOOM_MIN, fitting)));
    }).observe(this.element);
  }

  /** Marks a pass, and scrolls it into view. */
  show(selected: number): void {
    for (const [pass, element] of this.#buttons) {
      if (pass === selected && element.ariaPressed !== 'true')
        element.scrollIntoView({ block: 'nearest', inline: 'nearest' });
      element.ariaPressed = String(pass === selected);
    }
  }
}

/** Returns the width of a text in the font of the page. */
function widthOf(text: string, kind: 'title' | 'fact'): number {
  const { fontSize, fontFamily } = getComputedStyle(document.body);
  const context = document.createElement('canvas').getContext('2d');
  if (context === null) return WIDTH_MAX;
  context.font = `${kind === 'title' ? `bold ${fontSize}` : FACT_SIZE} ${fontFamily}`;
  return context.measureText(text).width;
}

/** Fits a box to its text. A text that is too long for the widest box ends in an ellipsis. */
function sizeOf({ title, facts, operators, pass }: GraphNode): Pick<Box, 'width' | 'height'> {
  const text = Math.max(
    widthOf(title, 'title'),
    ...facts.map((fact) => widthOf(fact, 'fact')),
    ...operators.map((texts) => widthOf(texts.join(''), 'fact') + OPERATOR_GAP),
  );
  return {
    width: Math.min(WIDTH_MAX, Math.ceil(text) + PADDING),
    height:
      pass === null ? HEIGHT.data : HEIGHT.title + HEIGHT.line * (facts.length + operators.length),
  };
}

/**
 * Puts each node in the first column after all the nodes that it reads. To reduce crossings, a column is ordered by the
 * mean vertical position of each node's sources, as in Sugiyama's layered drawing. Returns a box for each node, the
 * edges as one SVG path, and half the graph's height as `middle`.
 */
function layOut(nodes: readonly GraphNode[]): { boxes: Box[]; edges: string; middle: number } {
  const columns: number[] = [];
  for (const { reads } of nodes) columns.push(Math.max(0, ...reads.map((at) => columns[at]! + 1)));
  const boxes: Box[] = [];
  /** The box or the lane from which the edges of each node continue. */
  let ends = new Map<number, Box>();
  let edges = '';
  let middle = 0;
  for (let column = 0, x = 0; columns.includes(column); column++) {
    const items = nodes.flatMap((each, node) => {
      const isHere = columns[node] === column;
      const isReadLater = nodes.some((to, at) => columns[at]! > column && to.reads.includes(node));
      if (!isHere && !(ends.has(node) && isReadLater)) return [];
      const from = (isHere ? each.reads : [node]).map((at) => ends.get(at)!);
      const wanted = from.reduce((sum, { y }) => sum + y / from.length, 0);
      return [{ node, from, wanted, size: isHere ? sizeOf(each) : LANE }];
    });
    ends = new Map();
    let top = -items.reduce((sum, { size }) => sum + size.height + GAP.y, -GAP.y) / 2;
    middle = Math.max(middle, -top);
    for (const { node, from, size } of items.sort((a, b) => a.wanted - b.wanted)) {
      const box = { ...size, x, y: top + size.height / 2 };
      top += size.height + GAP.y;
      ends.set(node, box);
      if (size !== LANE) boxes[node] = box;
      const bend = x - GAP.x / 2;
      for (const { x: left, y, width } of from)
        edges += `M${left + width} ${y}H${x - GAP.x}C${bend} ${y} ${bend} ${box.y} ${x} ${box.y}`;
      if (size !== LANE && from.length > 0) edges += 'm-6 -4l6 4l-6 4';
    }
    x += Math.max(...items.map(({ size }) => size.width)) + GAP.x;
  }
  return { boxes, edges, middle };
}
