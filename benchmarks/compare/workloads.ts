// The workloads of the comparison: their deterministic input, their jobs and their shell pipelines.
import { appendFileSync, rmSync } from 'node:fs';
import { hash } from '../measure.ts';

export interface Workload {
  /** Also the name of its job file, and the argument that selects it in the peers. */
  readonly name: string;
  /** Returns the lines of each input file, for about `bytes` in total. */
  readonly inputs: (bytes: number) => Readonly<Record<string, Iterable<string>>>;
  /** A bash pipeline that reads the inputs `$1` and `$2`. `$SORT` is `sort` with its limits. */
  readonly coreutils?: string;
}

const VOCABULARY = 50_000;

/** Returns a distinct key for each number: multiplying by an odd factor is a bijection. */
function keyOf(number: number): string {
  return (Math.imul(number + 1, 0x9e3779b1) >>> 0).toString(36);
}

function letters(seed: number, length: number): string {
  return String.fromCharCode(...Array.from({ length }, (_, i) => 0x61 + (hash(seed, i) % 26)));
}

function* rows(count: number, rowOf: (row: number) => string): Iterable<string> {
  for (let row = 0; row < count; row++) yield rowOf(row);
}

/** Lines of 5 to 15 words whose frequencies follow Zipf's law. Frequent words are shorter. */
function* text(bytes: number): Iterable<string> {
  const words = Array.from({ length: VOCABULARY }, (_, rank) =>
    letters(rank, 2 + Math.floor(Math.log10(rank + 1)) + (rank % 5)),
  );
  for (let row = 0, written = 0; written < bytes; row++) {
    const line = Array.from(
      { length: 5 + (hash(row, 99) % 11) },
      (_, i) => words[Math.floor(VOCABULARY ** (hash(row, i) / 2 ** 32)) - 1],
    ).join(' ');
    written += line.length + 1;
    yield line;
  }
}

const CITIES = Array.from({ length: 1000 }, (_, seed) => letters(seed, 5 + (seed % 9)));

/** An order with eight fields. One note in ten has a comma, and one in a hundred has quotes. */
function order(row: number): Record<string, string | number> {
  const kind = hash(row, 0) % 100;
  return {
    id: row,
    date: new Date(1.7e12 + row * 1e4).toISOString().slice(0, 19),
    user: `u${keyOf(hash(row, 1) % 200_000)}`,
    city: CITIES[hash(row, 2) % CITIES.length]!,
    product: letters(hash(row, 3) % 500, 14),
    quantity: 1 + (hash(row, 4) % 9),
    cents: hash(row, 5) % 100_000,
    note: kind === 0 ? 'the "big" one' : kind <= 10 ? 'ring twice, then wait' : 'none',
  };
}

function csvLine(values: readonly (string | number)[]): string {
  return values
    .map(String)
    .map((field) => (/[",]/.test(field) ? `"${field.replaceAll('"', '""')}"` : field))
    .join(',');
}

/** Writes an input file, and returns its path. */
export function writeLines(path: string, lines: Iterable<string>): string {
  rmSync(path, { force: true });
  let text = '';
  for (const line of lines) {
    text += `${line}\n`;
    if (text.length < 1e6) continue;
    appendFileSync(path, text);
    text = '';
  }
  appendFileSync(path, text);
  return path;
}

export const WORKLOADS: readonly Workload[] = [
  {
    name: 'word-count',
    inputs: (bytes) => ({ text: text(bytes) }),
    coreutils: `tr -s ' ' '\\n' < "$1" | $SORT | uniq -c | awk '{ print $2 "\\t" $1 }'`,
  },
  {
    name: 'group-by',
    inputs(bytes) {
      const keys = Math.ceil(bytes / 80); // five rows of 16 bytes per key
      const rowOf = (row: number): string =>
        `k${keyOf(hash(row, 0) % keys)},${(hash(row, 1) % 1_999_999) - 999_999}`;
      return { rows: rows(bytes / 16, rowOf) };
    },
    coreutils: `$SORT -t, -k1,1 -k2,2nr "$1" | awk -F, '$1 != key { key = $1; print $1 "\\t" $2 }'`,
  },
  {
    name: 'sort',
    inputs(bytes) {
      const payloads = Array.from({ length: 4096 }, (_, seed) => letters(seed, 88));
      const rowOf = (row: number): string =>
        `${keyOf(row).padEnd(10, '_')}\t${payloads[hash(row, 0) % payloads.length]}`;
      return { rows: rows(bytes / 100, rowOf) };
    },
    coreutils: '$SORT "$1"',
  },
  {
    name: 'join',
    inputs(bytes) {
      const users = Math.ceil(bytes / 176); // a row of 21 bytes, and ten orders of 15.5 bytes
      // One order in eleven has no user.
      const orderOf = (row: number): string =>
        `u${keyOf(hash(row, 0) % Math.ceil(users * 1.1))}\t${hash(row, 1) % 1_000_000}`;
      return {
        users: rows(users, (user) => `u${keyOf(user)}\t${letters(user, 11)}`),
        orders: rows(users * 10, orderOf),
      };
    },
    coreutils: `join -t $'\\t' <($SORT "$1") <($SORT "$2")`,
  },
  {
    name: 'csv',
    inputs(bytes) {
      const rowOf = (row: number): string =>
        csvLine(row === 0 ? Object.keys(order(row)) : Object.values(order(row)));
      return { 'orders.csv': rows(bytes / 75, rowOf) };
    },
  },
  {
    name: 'json-lines',
    inputs: (bytes) => ({ 'orders.jsonl': rows(bytes / 149, (row) => JSON.stringify(order(row))) }),
  },
];
