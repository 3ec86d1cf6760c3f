/**
 * Draws a program's inputs, passes and outputs as a graph, from left to right. Clicking a pass
 * selects it.
 */
import type { GraphNode } from '../format/report.ts';
import { button, h } from '../page/dom.ts';
import type { Run } from './model.ts';
import { layOut, type Size } from './graph-layout.ts';

/** The width of the widest box. All sizes are in pixels. */
const WIDTH_MAX = 300;
/**
 * The graph shrinks to fit the page. Below this factor its text would be illegible, so it scrolls
 * instead.
 */
const ZOOM_MIN = 0.45;
/** The factor for a graph that scrolls anyway, as on a phone. */
const ZOOM_SCROLLING = 0.8;
const PADDING = 26;
const HEIGHT = { data: 26, title: 30, line: 16 };
/** The space between the name and the rows of an operator, as in `pass-graph.css`. */
const OPERATOR_GAP = 10;
/** The font size of a fact, as in `pass-graph.css`. */
const FACT_SIZE = '12px';

export class PassGraph {
  readonly element: HTMLElement = h('section', { class: 'passes', 'aria-label': 'Passes' });
  readonly #buttons = new Map<number, HTMLElement>();

  constructor(nodes: readonly GraphNode[], runs: readonly Run[], onRun: (run: number) => void) {
    if (nodes.length === 0) return;
    const { boxes, edges, middle } = layOut(
      nodes.map((node) => ({ reads: node.reads, size: sizeOf(node) })),
    );
    const svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
    svg.appendChild(document.createElementNS(svg.namespaceURI, 'path')).setAttribute('d', edges);
    const sheet = h('div', {}, svg);
    const sheetWidth = Math.max(...boxes.map(({ x, width }) => x + width));
    sheet.style.width = `${sheetWidth}px`;
    sheet.style.height = `${2 * middle}px`;
    nodes.forEach(({ title, facts, operators, pass, status }, index) => {
      // A pass may have several runs. A click opens the last: a loop's last round, or the minimized
      // version of a failure.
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
      sheet.style.zoom = String(fitting < ZOOM_MIN ? ZOOM_SCROLLING : Math.min(1, fitting));
      sheet
        .querySelector('[aria-pressed=true]')
        ?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
    }).observe(this.element);
  }

  /** Marks a pass, and scrolls it into view. Null marks no pass. */
  show(selected: number | null): void {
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
function sizeOf({ title, facts, operators, pass }: GraphNode): Size {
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
