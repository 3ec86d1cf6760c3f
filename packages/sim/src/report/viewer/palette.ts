/** The colors of the canvases. They come from the style sheet, which defines both themes. */
import { h } from '../page/dom.ts';

/** The CSS custom property of each color, without its leading `--`. */
const COLORS = {
  background: 'background',
  band: 'band',
  line: 'line',
  text: 'text',
  faint: 'faint',
  map: 'map',
  shuffle: 'shuffle',
  reduce: 'reduce',
  assign: 'map',
  report: 'report',
  other: 'other',
  heartbeat: 'heartbeat',
  lost: 'fault',
  fault: 'fault',
  faultBackground: 'fault-background',
  accent: 'selection',
  match: 'match',
} as const;

const STATE_COLORS = {
  joining: 'joining',
  idle: 'idle',
  mapping: 'map',
  shuffling: 'shuffle',
  reducing: 'reduce',
  suspect: 'suspect',
  lost: 'fault',
} as const;

export interface Palette extends Readonly<Record<keyof typeof COLORS, string>> {
  /** The color of each state that the primary can record for a replica, such as `idle`. */
  readonly states: Readonly<Record<string, string>>;
}

/** Returns the colors of the active theme. */
export function readPalette(): Palette {
  return { ...resolve(COLORS), states: resolve(STATE_COLORS) };
}

/**
 * Returns the color of each CSS custom property. The properties use `light-dark()`, which a canvas
 * cannot evaluate, so each is applied to a temporary element, whose computed color is then read.
 */
function resolve<Name extends string>(properties: Record<Name, string>): Record<Name, string> {
  const probe = document.head.appendChild(h('meta'));
  const colors = { ...properties };
  for (const name in properties) {
    probe.style.color = `var(--${properties[name]})`;
    colors[name] = getComputedStyle(probe).color;
  }
  probe.remove();
  return colors;
}
