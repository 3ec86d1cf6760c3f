/** The bar below a diagram: its legend, checkboxes and zoom buttons. */
import { legend } from './controls.ts';
import { button, h } from '../page/dom.ts';
import type { Layers } from './draw/work.ts';
import type { Run } from './model.ts';
import { LAYERS, type Tab, type View } from './view.ts';

/**
 * A real run with fewer task slots than this has room for tall lanes anyway, so it gets no "tall
 * lanes" checkbox.
 */
const CROWDED_SLOTS = 20;

interface ToolBarEvents {
  readonly onLayer: (name: keyof Layers, isShown: boolean) => void;
  readonly onTall: (isTall: boolean) => void;
  readonly onZoom: (factor: number) => void;
  readonly onFit: () => void;
}

export function toolBar(tab: Tab, run: Run, events: ToolBarEvents): HTMLElement {
  const isReal = run.role === 'real';
  const layers = tab === 'timeline' && !isReal ? LAYERS : [];
  const isAlwaysTall = isReal && run.nodes.length * run.slots < CROWDED_SLOTS;
  return h(
    'div',
    { class: 'toolbar' },
    legend(tab === 'timeline' ? 'work' : 'scoreboard', run),
    h(
      'div',
      { class: 'controls' },
      ...layers.map((name) => checkbox(name, name, (checked) => events.onLayer(name, checked))),
      isAlwaysTall ? '' : checkbox('tall', 'tall lanes', events.onTall),
      button('−', 'Zoom out (−)', () => events.onZoom(2)),
      button('+', 'Zoom in (+)', () => events.onZoom(0.5)),
      button('Fit', 'Show the whole run (0)', events.onFit),
    ),
  );
}

/** Sets the checkboxes of the bar in `parent` to the state of the view. */
export function updateToolBar(parent: HTMLElement, view: View): void {
  for (const box of parent.querySelectorAll('input')) {
    const layer = LAYERS.find((name) => name === box.name);
    box.checked = layer === undefined ? view.isTall : view.layers[layer];
  }
}

function checkbox(name: string, label: string, onChange: (checked: boolean) => void): HTMLElement {
  const input = h('input', { type: 'checkbox', name });
  input.addEventListener('change', () => onChange(input.checked));
  return h('label', {}, input, label);
}
