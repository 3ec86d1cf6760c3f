// Detects values that `sortValues` has put in the wrong order, because their numbers were sorted as
// text.
import { codecName } from '../../codec/wire.ts';
import { shorten } from '../../strings.ts';
import type { AnyJob } from '../../job/any-job.ts';
import type { CounterSet } from '../counters.ts';

const NUMBER = /^-?\d[\d.e+-]*/;

/**
 * Returns a function that takes each encoded value of a key, or null if the job needs no such
 * check.
 */
export function watchNumberOrder(
  job: AnyJob,
  counters: CounterSet,
): ((text: string, isFirst: boolean) => void) | null {
  const codec = codecName(job.value);
  if (!job.sortValues || job.kind === 'dataset' || !['json', 'int', 'text'].includes(codec))
    return null;
  let previous = '';
  return (text, isFirst) => {
    const before = previous;
    previous = text;
    // A job may also call JSON.stringify itself.
    const isJson = codec !== 'text' || text.startsWith('[') || text.startsWith('{');
    if (isFirst || !isJson || !isDescending(before, text)) return;
    counters.warn('LISPING_W_SORTED_AS_TEXT', () => ({
      message: `sortValues put ${shorten(before, 60)} before ${shorten(text, 60)}, because ${codec}() sorts numbers as text`,
    }));
  };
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
