/** A virtualized list of records, which renders only the visible rows. */
import { h } from '../page/dom.ts';
import { lowerBound, nodeName, type Run } from './model.ts';
import { describeRecord } from './describe.ts';

const ROW = 21;
/** Browsers limit an element's height to about ten million pixels. */
const ROWS_MAX = 400_000;

export class RecordList {
  readonly element: HTMLElement;
  private readonly inner = h('div', { class: 'rows' });
  private readonly onSelect: (record: number) => void;
  private run: Run | null = null;
  private records: Uint32Array = new Uint32Array();
  private selected = -1;

  constructor(onSelect: (record: number) => void) {
    this.onSelect = onSelect;
    this.element = h(
      'div',
      { class: 'records', role: 'listbox', tabindex: '0', 'aria-label': 'Events' },
      this.inner,
    );
    this.element.addEventListener('scroll', () => this.fill());
    new ResizeObserver(() => this.fill()).observe(this.element);
    this.inner.addEventListener('click', (event) => {
      const row = event.target instanceof Element ? event.target.closest('[data-record]') : null;
      if (row !== null) this.onSelect(Number(row.getAttribute('data-record')));
    });
  }

  /** Shows `records`, and scrolls to the selected one. */
  show(run: Run, records: Uint32Array, selected: number): void {
    const isOther = this.run !== run || this.records !== records;
    this.run = run;
    this.records = records;
    if (!isOther && this.selected === selected) return;
    this.selected = selected;
    this.inner.style.height = `${this.length() * ROW}px`;
    this.reveal();
    this.fill();
  }

  private length(): number {
    return Math.min(ROWS_MAX, this.records.length);
  }

  private indexOf(record: number): number {
    const { records } = this;
    return lowerBound(records.length, (index) => records[index] ?? 0, record);
  }

  private reveal(): void {
    const top = this.indexOf(this.selected) * ROW;
    const { scrollTop, clientHeight } = this.element;
    if (top < scrollTop || top + ROW > scrollTop + clientHeight) {
      this.element.scrollTop = Math.max(0, top - clientHeight / 2);
    }
  }

  private fill(): void {
    const { run, records } = this;
    if (run === null) return;
    const { scrollTop, clientHeight } = this.element;
    const first = Math.max(0, Math.floor(scrollTop / ROW) - 3);
    const last = Math.min(this.length(), Math.ceil((scrollTop + clientHeight) / ROW) + 3);
    const rows: HTMLElement[] = [];
    for (let index = first; index < last; index++) {
      rows.push(this.row(run, records[index] ?? 0, index));
    }
    this.inner.replaceChildren(...(rows.length === 0 ? [h('p', {}, 'No matches')] : rows));
    const isShown = rows.some((row) => row.id === 'selected');
    if (isShown) this.element.setAttribute('aria-activedescendant', 'selected');
    else this.element.removeAttribute('aria-activedescendant');
  }

  private row(run: Run, record: number, index: number): HTMLElement {
    const at = ((run.at[record] ?? 0) / 1e6).toFixed(6);
    const text = describeRecord(run, record);
    const isSelected = record === this.selected;
    const row = h(
      'div',
      {
        role: 'option',
        'data-record': String(record),
        'aria-selected': String(isSelected),
        'aria-posinset': String(index + 1),
        'aria-setsize': String(this.length()),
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
