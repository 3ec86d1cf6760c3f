// The workloads of the comparison, and their deterministic input.
import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { hash } from '../measure.ts';

export const SUITES = [
  'Events',
  'Parquet to Parquet',
  'TPC-H from Parquet',
  'TPC-H from CSV',
  'Logic in code',
  'Hand-written jobs',
] as const;

/** The workloads of a suite have the same peers, and share a table in the report. */
export type Suite = (typeof SUITES)[number];

/** How much input to generate. */
export interface Size {
  /** The scale factor of TPC-H. */
  readonly scale: number;
  /** For the other workloads. */
  readonly bytes: number;
}

export interface Workload {
  readonly suite: Suite;
  /** The argument that selects it in the peers. It also names the job file. */
  readonly name: string;
  /** The format of the tables. Only workloads on the tables of TPC-H have one. */
  readonly format?: 'csv' | 'parquet';
  /** Writes the input, and returns its paths. */
  readonly generate: (directory: string, size: Size) => string[];
  /** A command that fails if `generate` lacks a tool. */
  readonly probe?: string;
  /** A bash pipeline that reads the input `$1`. `$SORT` is `sort` with Lisping's memory limit. */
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

/** Frequent words are shorter. */
const WORDS = Array.from({ length: VOCABULARY }, (_, rank) =>
  letters(rank, 2 + Math.floor(Math.log10(rank + 1)) + (rank % 5)),
);

/** Returns words whose frequencies follow Zipf's law. */
function wordsOf(seed: number, length: number): string[] {
  return Array.from(
    { length },
    (_, i) => WORDS[Math.floor(VOCABULARY ** (hash(seed, i) / 2 ** 32)) - 1]!,
  );
}

/** Writes lines of 5 to 15 words. */
export function writeText(path: string, bytes: number): string {
  return writeLines(path, bytes, (row) => wordsOf(row, 5 + (hash(row, 99) % 11)).join(' '));
}

/** A document of 200 words. Every tenth is a copy of an earlier one, with a few words changed. */
function document(id: number): string {
  const isCopy = id % 10 === 9;
  const words = wordsOf(isCopy ? hash(id, -1) % id : id, 200);
  for (let edit = 0; isCopy && edit < id % 13; edit++)
    words[hash(id, edit) % words.length] = 'changed';
  return JSON.stringify({ id, text: words.join(' ') });
}

/**
 * A line of a web server's log. 200 of 50,000 visitors are active at a time, and one line in 1,000
 * is cut.
 */
function request(row: number): string {
  const visitor = hash(Math.floor(row / 2000), hash(row, 0) % 200) % 50_000;
  const time = new Date(1.7e12 + row * 200).toISOString().slice(0, 19);
  const page = `/${WORDS[hash(row, 1) % 40]}/${WORDS[hash(row, 2) % 25]}${row % 3 ? '' : `?ref=${keyOf(row)}`}`;
  const agent = `Mozilla/5.0 (X11; Linux x86_64) Gecko/20100101 Firefox/${100 + (visitor % 40)}.0`;
  const line = `10.0.${visitor >> 8}.${visitor % 256} [${time}+00:00] "GET ${page} HTTP/1.1" 200 ${hash(row, 3) % 50_000} "${agent}"`;
  return row % 1000 === 999 ? line.slice(0, 50) : line;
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

const TABLES_OF_QUERY = {
  1: ['lineitem'],
  3: ['lineitem', 'orders', 'customer'],
  5: ['lineitem', 'orders', 'customer', 'supplier', 'nation', 'region'],
  6: ['lineitem'],
  13: ['orders', 'customer'],
  18: ['lineitem', 'orders', 'customer'],
  21: ['lineitem', 'orders', 'supplier', 'nation'],
};

function onTables(
  suite: Suite,
  name: string,
  format: 'csv' | 'parquet',
  tables: readonly string[],
): Workload {
  return {
    suite,
    name,
    format,
    probe: 'type tpchgen-cli',
    generate(directory, { scale }) {
      const output = join(directory, format);
      const flags = ['--scale-factor', `${scale}`, '--tables', tables.join()];
      // The generator keeps the tables that an earlier workload wrote.
      execFileSync('tpchgen-cli', [format, ...flags, '--output-dir', output, '--quiet']);
      return tables.map((table) => join(output, `${table}.${format}`));
    },
  };
}

function tpch(suite: Suite, format: 'csv' | 'parquet'): Workload[] {
  return Object.entries(TABLES_OF_QUERY).map(([query, tables]) =>
    onTables(suite, `tpch-${query}`, format, tables),
  );
}

const EVENT_GENERATOR = fileURLToPath(new URL('peers/events.py', import.meta.url));
/**
 * The approximate size of an event in JSON Lines. The files of all formats have the same number of
 * events.
 */
const EVENT_BYTES = 320;

function onEvents(name: string, extension: 'jsonl' | 'csv' | 'parquet'): Workload {
  return {
    suite: 'Events',
    name,
    probe: "python3 -c 'import duckdb'",
    generate(directory, { bytes }) {
      const path = join(directory, `events.${extension}`);
      const count = Math.ceil(bytes / EVENT_BYTES);
      if (!existsSync(path)) execFileSync('python3', ['-B', EVENT_GENERATOR, `${count}`, path]);
      return [path];
    },
  };
}

export const WORKLOADS: readonly Workload[] = [
  onEvents('load-json', 'jsonl'),
  onEvents('load-csv', 'csv'),
  onEvents('keep-nested', 'parquet'),
  onEvents('dedupe', 'parquet'),
  onEvents('per-hour', 'parquet'),
  onTables('Parquet to Parquet', 'add-column', 'parquet', ['lineitem']),
  onTables('Parquet to Parquet', 'lookup', 'parquet', ['orders', 'customer']),
  ...tpch('TPC-H from Parquet', 'parquet'),
  ...tpch('TPC-H from CSV', 'csv'),
  {
    suite: 'Logic in code',
    name: 'sessions',
    generate: (directory, { bytes }) => [writeLines(join(directory, 'log'), bytes, request)],
  },
  {
    suite: 'Logic in code',
    name: 'minhash',
    generate: (directory, { bytes }) => [
      writeLines(join(directory, 'documents.jsonl'), bytes / 2, document),
    ],
  },
  {
    suite: 'Hand-written jobs',
    name: 'word-count',
    generate: (directory, { bytes }) => [writeText(join(directory, 'text'), bytes)],
    coreutils: `tr -s ' ' '\\n' < "$1" | $SORT | uniq -c | awk '{ print $2 "\\t" $1 }'`,
  },
  {
    suite: 'Hand-written jobs',
    name: 'sort',
    generate(directory, { bytes }) {
      const payloads = Array.from({ length: 4096 }, (_, seed) => letters(seed, 88));
      const lineOf = (row: number): string =>
        `${keyOf(row).padEnd(10, '_')}\t${payloads[hash(row, 0) % payloads.length]}`;
      return [writeLines(join(directory, 'rows'), bytes, lineOf)];
    },
    coreutils: '$SORT "$1"',
  },
  {
    suite: 'Hand-written jobs',
    name: 'json-lines',
    generate: (directory, { bytes }) => [
      writeLines(join(directory, 'orders.jsonl'), bytes, (row) => JSON.stringify(order(row))),
    ],
  },
];
