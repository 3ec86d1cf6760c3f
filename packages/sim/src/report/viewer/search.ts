/**
 * Full-text search over the records (trace events) of a run. A record must match every word of the
 * query, so `replica-2 assign` finds the assignments to that replica. A query that is a time, such
 * as `12.5` or `12.5s`, jumps to that time instead.
 */
import { describeShape } from './describe.ts';
import { recordAt, type Run } from './model.ts';

const TIME = /^\s*(\d+(?:\.(\d+))?)\s*s?\s*$/i;

/** Returns the record to jump to, or `null` if the query is not a time. */
export function findTime(run: Run, query: string): number | null {
  const [, time, decimals] = TIME.exec(query) ?? [];
  if (time === undefined) return null;
  // A printed time may have been rounded up.
  const rounding = decimals === undefined ? 0 : 0.5 / 10 ** decimals.length;
  return recordAt(run, (Number(time) - rounding) * 1e6);
}

/** Returns the matching records in order, or `null` if the query is empty or a time. */
export function search(run: Run, query: string): Uint32Array | null {
  const words = query.toLowerCase().match(/\S+/g);
  if (words === null || TIME.test(query)) return null;
  const wanted = words.map((word) => new SearchTerm(run, word));
  const matches: number[] = [];
  for (let i = 0; i < run.count; i++) {
    if (wanted.every((word) => word.isIn(i))) matches.push(i);
  }
  return Uint32Array.from(matches);
}

/**
 * One word of a query. Records refer to shared lists of strings, node names and kinds of event, so
 * the word is matched once against each entry of those lists. Testing a record then takes only a
 * few array lookups.
 */
class SearchTerm {
  readonly #run: Run;
  readonly #strings: Uint8Array;
  readonly #nodes: Uint8Array;
  readonly #shapes: Uint8Array;

  constructor(run: Run, word: string) {
    this.#run = run;
    const match = matcher(word);
    const flags = (texts: readonly string[]): Uint8Array =>
      Uint8Array.from(texts, (text) => Number(match(text.toLowerCase())));
    this.#strings = flags(run.strings);
    this.#nodes = flags(run.nodes);
    this.#shapes = flags(run.shapes.map((shape) => `${shape.join(' ')} ${describeShape(shape)}`));
  }

  isIn(record: number): boolean {
    const run = this.#run;
    return (
      this.#nodes[run.node[record] ?? 0] === 1 ||
      this.#nodes[run.peer[record] ?? 0] === 1 ||
      this.#shapes[run.shape[record] ?? 0] === 1 ||
      this.#strings[run.subject[record] ?? 0] === 1 ||
      this.#strings[run.detail[record] ?? 0] === 1
    );
  }
}

/**
 * Returns a test for texts that contain `word`. A final number must match in full: `map-3` does not
 * match `map-30`.
 */
function matcher(word: string): (text: string) => boolean {
  if (!/\d$/.test(word)) return (text) => text.includes(word);
  return (text) => {
    for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + 1)) {
      if (!/\d/.test(text.charAt(at + word.length))) return true;
    }
    return false;
  };
}
