/** Keyboard shortcuts. One table drives both the key handler and the help dialog. */
import { h } from '../page/dom.ts';

export interface Shortcut {
  /** As in KeyboardEvent.key. */
  readonly keys: readonly string[];
  /** The key names shown in the help. */
  readonly shown: string;
  readonly about: string;
  run(event: KeyboardEvent): void;
}

/** The keys with which the browser scrolls a page of text, or changes a picker. */
const MOVEMENT_KEYS = ['ArrowUp', 'ArrowDown', 'ArrowLeft', 'ArrowRight', 'Home', 'End'];

/** `showsDiagram` tells whether the page has a diagram for the arrow keys to move in. */
export function bindShortcuts(keys: readonly Shortcut[], showsDiagram: () => boolean): void {
  document.addEventListener('keydown', (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (document.querySelector('dialog[open]') !== null) return;
    const { target } = event;
    const isPicker = target instanceof HTMLSelectElement;
    if (MOVEMENT_KEYS.includes(event.key) && (isPicker || !showsDiagram())) return;
    const isTyping = target instanceof HTMLInputElement && target.type !== 'checkbox';
    if (isTyping && event.key !== 'Escape' && event.key !== 'Enter') return;
    const isButton = target instanceof HTMLElement && target.closest('button, a, select') !== null;
    if (isButton && (event.key === 'Enter' || event.key === ' ')) return;
    const key = keys.find(({ keys: names }) => names.includes(event.key));
    if (key === undefined) return;
    event.preventDefault();
    key.run(event);
  });
}

export function helpDialog(keys: readonly Shortcut[]): HTMLDialogElement {
  const rows = keys.map(({ shown, about }) =>
    h(
      'tr',
      {},
      h('th', { scope: 'row' }, ...shown.split(' ').map((key) => h('kbd', {}, key))),
      h('td', {}, about),
    ),
  );
  const close = h('button', { type: 'button' }, 'Close');
  const dialog = h(
    'dialog',
    { 'aria-label': 'Help' },
    h('h2', {}, 'Keyboard'),
    h('table', { class: 'keys' }, h('tbody', {}, ...rows)),
    h(
      'p',
      { class: 'faint' },
      'Drag to pan, Ctrl+wheel to zoom, and click to select the nearest event. The URL fragment stores the current view, so you can share it along with the file.',
    ),
    close,
  );
  close.addEventListener('click', () => dialog.close());
  return dialog;
}
