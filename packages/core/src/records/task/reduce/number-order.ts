// Detects text that `sortValues` has probably put in the wrong order: the result of a job's own
// `JSON.stringify`, such as `[1,10]` before `[1,9]`. Text is always sorted by its bytes.
import { decodeUtf8 } from '../../bytes/native-text.ts';
import { codecName } from '../../codec/wire.ts';
import { shorten } from '../../strings.ts';
import type { AnyJob } from '../../job/any-job.ts';
import type { CounterSet } from '../counters.ts';
import type { GroupMerge } from './merge.ts';

const NUMBER = /^-?\d[\d.e+-]*/;
const OPEN_BRACKET = 0x5b;
const OPEN_BRACE = 0x7b;

/** Returns whether the values of a job need a `NumberOrderWatcher`. */
export function sortsText(job: AnyJob): boolean {
  return job.sortValues && job.kind === 'job' && codecName(job.value) === 'text';
}

/** Compares the values of each key of one reduce task. */
export class NumberOrderWatcher {
  readonly #merge: GroupMerge;
  readonly #counters: CounterSet;
  /** The last value that `reduce` has read of the current key, if it looks like JSON. */
  #lastRead: string | null = null;

  constructor(merge: GroupMerge, counters: CounterSet) {
    this.#merge = merge;
    this.#counters = counters;
  }

  /** Must be called whenever `reduce` reads a value. */
  onRead(): void {
    this.#lastRead = this.#checkCurrentValue();
  }

  /**
   * Consumes the values that `reduce` has left unread. If it takes only the first value, a later
   * one may be the least.
   */
  endGroup(): void {
    if (this.#lastRead === null) return;
    while (this.#merge.nextValue()) this.#checkCurrentValue();
    this.#lastRead = null;
  }

  /** Warns if the current value belongs before `#lastRead`. Returns it if it looks like JSON. */
  #checkCurrentValue(): string | null {
    const { reader, valueStart } = this.#merge;
    const first = reader.bytes[valueStart];
    if (valueStart === reader.valueEnd || (first !== OPEN_BRACKET && first !== OPEN_BRACE))
      return null;
    const text = decodeUtf8(reader.bytes, valueStart, reader.valueEnd);
    const before = this.#lastRead;
    if (before !== null && isDescending(before, text)) {
      this.#counters.warn('LISPING_W_SORTED_AS_TEXT', () => ({
        message: `sortValues put ${shorten(before, 60)} before ${shorten(text, 60)}, because the values are strings, whose numbers sort as text`,
      }));
    }
    return text;
  }
}

/**
 * Whether two JSON texts first differ in a number, which is larger in `left`, as in `[1,10]` and
 * `[1,9]`.
 */
function isDescending(left: string, right: string): boolean {
  let at = 0;
  let start = 0;
  let isQuoted = false;
  for (; at < left.length && left[at] === right[at]; at++) {
    if (isQuoted && left[at] === '\\' && left[at + 1] === right[at + 1]) at++;
    else if (left[at] === '"') isQuoted = !isQuoted;
    else if (!isQuoted && '[,:'.includes(left[at]!)) start = at + 1;
  }
  const [a, b] = [left, right].map((text) => Number(NUMBER.exec(text.slice(start))?.[0]));
  return !isQuoted && a! > b!;
}
