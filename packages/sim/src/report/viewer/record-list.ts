/** The scrolling list of a run's records (trace events). Only the rows in view exist in the DOM. */
import { formatSeconds } from '@lisping/core/strings';
import { h } from '../page/dom.ts';
import { lowerBound, nodeName, type Run } from './model.ts';
import { describeRecord } from './describe.ts';

/** The height of a row, in pixels. */
const ROW = 36;
/**
 * The most rows that the list shows, since browsers limit an element's height to about 17 million
 * pixels.
 */
const ROWS_MAX = 400_000;

export class RecordList {
  readonly element: HTMLElement;
  readonly #inner = h('div', { class: 'rows' });
  readonly #onSelect: (record: number) => void;
  #run: Run | null = null;
  #records: Uint32Array = new Uint32Array();
  #selected = -1;

  constructor(onSelect: (record: number) => void) {
    this.#onSelect = onSelect;
    this.element = h(
      'div',
      { class: 'records', role: 'listbox', tabindex: '0', 'aria-label': 'Events' },
      this.#inner,
    );
    this.element.addEventListener('scroll', () => this.#fill());
    new ResizeObserver(() => this.#fill()).observe(this.element);
    this.#inner.addEventListener('click', (event) => {
      const row = event.target instanceof Element ? event.target.closest('[data-record]') : null;
      if (row !== null) this.#onSelect(Number(row.getAttribute('data-record')));
    });
  }

  /** Shows `records`, and scrolls to the selected one. */
  show(run: Run, records: Uint32Array, selected: number): void {
    const isOther = this.#run !== run || this.#records !== records;
    this.#run = run;
    this.#records = records;
    if (!isOther && this.#selected === selected) return;
    this.#selected = selected;
    this.#inner.style.height = `${this.#length() * ROW}px`;
    this.#reveal();
    this.#fill();
  }

  #length(): number {
    return Math.min(ROWS_MAX, this.#records.length);
  }

  #indexOf(record: number): number {
    const records = this.#records;
    return lowerBound(records.length, (index) => records[index] ?? 0, record);
  }

  #reveal(): void {
    const top = this.#indexOf(this.#selected) * ROW;
    const { scrollTop, clientHeight } = this.element;
    if (top < scrollTop || top + ROW > scrollTop + clientHeight) {
      this.element.scrollTop = Math.max(0, top - clientHeight / 2);
    }
  }

  /** Renders the rows in view, and three more on each side. */
  #fill(): void {
    const run = this.#run;
    const records = this.#records;
    if (run === null) return;
    const { scrollTop, clientHeight } = this.element;
    const first = Math.max(0, Math.floor(scrollTop / ROW) - 3);
    const last = Math.min(this.#length(), Math.ceil((scrollTop + clientHeight) / ROW) + 3);
    const rows: HTMLElement[] = [];
    for (let index = first; index < last; index++) {
      rows.push(this.#row(run, records[index] ?? 0, index));
    }
    this.#inner.replaceChildren(...(rows.length === 0 ? [h('p', {}, 'No matches')] : rows));
    const isShown = rows.some((row) => row.id === 'selected');
    if (isShown) this.element.setAttribute('aria-activedescendant', 'selected');
    else this.element.removeAttribute('aria-activedescendant');
  }

  #row(run: Run, record: number, index: number): HTMLElement {
    const at = formatSeconds(run.at[record] ?? 0, 6, '');
    const text = describeRecord(run, record);
    const isSelected = record === this.#selected;
    const row = h(
      'div',
      {
        role: 'option',
        'data-record': String(record),
        'aria-selected': String(isSelected),
        'aria-posinset': String(index + 1),
        'aria-setsize': String(this.#length()),
      },
      h('span', { class: 'time' }, at),
      h('span', { class: 'who' }, nodeName(run, run.node[record])),
      h('span', { class: 'what', title: text }, text),
    );
    if (isSelected) row.id = 'selected';
    row.style.top = `${index * ROW}px`;
    return row;
  }
}
