// The workloads of the comparison, and their deterministic input.
import { execFileSync } from 'node:child_process';
import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { hash } from '../measure.ts';

export interface Workload {
  readonly name: string;
  /** The name of its job file, and the argument that selects it in the peers. */
  readonly program: string;
  /** The format of the tables. Only TPC-H has one. */
  readonly format?: 'csv' | 'parquet';
  /** Writes at least `bytes` of input, and returns the paths. Parquet has the rows of that much CSV. */
  readonly generate: (directory: string, bytes: number) => string[];
  /** A bash pipeline that reads the input `$1`. `$SORT` is `sort` with Lisping's memory limit. */
  readonly coreutils?: string;
}

/** A lower bound on the size of lineitem.csv per unit of scale factor. Every query reads that table. */
const LINEITEM_BYTES = 725e6;
const VOCABULARY = 50_000;

/** Returns a distinct key for each number: multiplying by an odd factor is a bijection. */
function keyOf(number: number): string {
  return (Math.imul(number + 1, 0x9e3779b1) >>> 0).toString(36);
}

function letters(seed: number, length: number): string {
  return String.fromCharCode(...Array.from({ length }, (_, i) => 0x61 + (hash(seed, i) % 26)));
}

/** Writes lines to `path` until it has at least `bytes`, and returns the path. */
function writeLines(path: string, bytes: number, lineOf: (row: number) => string): string {
  rmSync(path, { force: true });
  for (let row = 0, left = bytes; left > 0;) {
    let text = '';
    while (text.length < Math.min(left, 1e6)) text += `${lineOf(row++)}\n`;
    appendFileSync(path, text);
    left -= text.length;
  }
  return path;
}

/** Writes lines of 5 to 15 words whose frequencies follow Zipf's law. Frequent words are shorter. */
export function writeText(path: string, bytes: number): string {
  const words = Array.from({ length: VOCABULARY }, (_, rank) =>
    letters(rank, 2 + Math.floor(Math.log10(rank + 1)) + (rank % 5)),
  );
  return writeLines(path, bytes, (row) =>
    Array.from(
      { length: 5 + (hash(row, 99) % 11) },
      (_, i) => words[Math.floor(VOCABULARY ** (hash(row, i) / 2 ** 32)) - 1],
    ).join(' '),
  );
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

function tpch(query: number, format: 'csv' | 'parquet', tables: readonly string[]): Workload {
  return {
    name: `tpch-${query}-${format}`,
    program: `tpch-${query}`,
    format,
    generate(directory, bytes) {
      const output = join(directory, format);
      const flags = ['--scale-factor', `${bytes / LINEITEM_BYTES}`, '--tables', tables.join()];
      // The generator keeps the tables that an earlier query wrote.
      execFileSync('tpchgen-cli', [format, ...flags, '--output-dir', output, '--quiet']);
      return tables.map((table) => join(output, `${table}.${format}`));
    },
  };
}

export const WORKLOADS: readonly Workload[] = [
  ...(['csv', 'parquet'] as const).flatMap((format) => [
    tpch(1, format, ['lineitem']),
    ...[3, 18].map((query) => tpch(query, format, ['lineitem', 'orders', 'customer'])),
  ]),
  {
    name: 'word-count',
    program: 'word-count',
    generate: (directory, bytes) => [writeText(join(directory, 'text'), bytes)],
    coreutils: `tr -s ' ' '\\n' < "$1" | $SORT | uniq -c | awk '{ print $2 "\\t" $1 }'`,
  },
  {
    name: 'sort',
    program: 'sort',
    generate(directory, bytes) {
      const payloads = Array.from({ length: 4096 }, (_, seed) => letters(seed, 88));
      const lineOf = (row: number): string =>
        `${keyOf(row).padEnd(10, '_')}\t${payloads[hash(row, 0) % payloads.length]}`;
      return [writeLines(join(directory, 'rows'), bytes, lineOf)];
    },
    coreutils: '$SORT "$1"',
  },
  {
    name: 'json-lines',
    program: 'json-lines',
    generate: (directory, bytes) => [
      writeLines(join(directory, 'orders.jsonl'), bytes, (row) => JSON.stringify(order(row))),
    ],
  },
];
