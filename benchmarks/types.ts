// Writes and reads one column of each type in each format, and prints the nanoseconds of CPU time
// per value. The peer is a string in the same format: a scalar that costs several times as much is
// a cliff that users would not expect. Each cell has its own process, since V8 optimizes shared
// code for the types that it has seen.
import { execFileSync } from 'node:child_process';
import { decodeUtf8, type InputFormat, type OutputFormat } from '@lisping/core';
import {
  avro,
  csv,
  datetime,
  day,
  decimal,
  jsonLines,
  mapOf,
  orc,
  parquet,
  timestamp,
  type Schema,
} from 'lisping/job';
import { avroFile } from './avro-file.ts';
import { median } from './median.ts';
import { orcFile } from './orc-file.ts';

const ROWS = 100_000;
const ROUNDS = 7;
const CHUNK_BYTES = 64 * 1024;
const FORMATS = ['csv', 'jsonLines', 'parquet', 'orc', 'avro'];

const dateAt = (row: number): Date => new Date(Date.UTC(2026, 0) + row * 345_679);

/**
 * The declaration of each type, and its value in a row. Most values are unique, so no dictionary
 * hides their cost.
 */
const TYPES: Record<string, readonly [Schema[string], (row: number) => unknown]> = {
  string: ['string', (row) => `customer-${row * 7919}`],
  boolean: ['boolean', (row) => row % 3 === 0],
  int32: ['int32', (row) => row * 7919],
  int: ['int', (row) => row * 7_919_003],
  bigint: ['bigint', (row) => 2n ** 60n + BigInt(row)],
  float32: ['float32', (row) => Math.fround(row / 7)],
  number: ['number', (row) => row / 7],
  'decimal(12,2)': ['decimal(12,2)', (row) => decimal(`${row}.25`)],
  'decimal(38,10)': ['decimal(38,10)', (row) => decimal(`${row + 1}123456789.0123456789`)],
  day: ['day', (row) => day(dateAt(row))],
  date: ['date', dateAt],
  timestamp: ['timestamp', (row) => timestamp(dateAt(row))],
  datetime: ['datetime', (row) => datetime(dateAt(row))],
  bytes: ['bytes', (row) => new TextEncoder().encode(`customer-${row * 7919}`)],
  struct: [{ x: 'int', y: 'int' }, (row) => ({ x: row, y: row + 1 })],
  list: [['int'], (row) => [row, row + 1]],
  map: [mapOf('string', 'int'), (row) => Object.entries({ x: row, y: row + 1 })],
};

function write(format: OutputFormat<never>, rows: readonly object[]): Buffer {
  const part = format.openOutput();
  const chunks: Uint8Array[] = [];
  let text = '';
  const append = (piece: string | Uint8Array = ''): void => {
    if (typeof piece === 'string') text += piece;
    else chunks.push(piece);
    if (text.length < CHUNK_BYTES) return;
    chunks.push(Buffer.from(text));
    text = '';
  };
  for (const row of rows) append(part.format(row, undefined));
  append(part.footer?.());
  return Buffer.concat([...chunks, Buffer.from(text)]);
}

function read(format: InputFormat<unknown>, file: Buffer): void {
  const split = { file: 'column', fileSize: file.length, start: 0, length: file.length };
  const context = { decode: decodeUtf8, warn() {}, count() {} };
  let rows = 0;
  const parser = format.open(split, () => rows++, context);
  if (parser.nextRange === undefined)
    for (let at = 0; at < file.length; at += CHUNK_BYTES)
      parser.write(file.subarray(at, at + CHUNK_BYTES));
  for (let range; (range = parser.nextRange?.());)
    parser.write(file.subarray(range.start, range.start + range.length));
  parser.end();
  if (rows !== ROWS) throw new Error(`Read ${rows} of ${ROWS} rows`);
}

function nanosecondsPerValue(work: () => unknown): number {
  const times = Array.from({ length: ROUNDS }, () => {
    const start = process.cpuUsage();
    work();
    const { user, system } = process.cpuUsage(start);
    return (1000 * (user + system)) / ROWS;
  });
  return median(times);
}

/** Returns the times to read and to write. NaN means that the format cannot do that. */
async function measure(formatName: string, typeName: string): Promise<number[]> {
  const [declared, valueAt] = TYPES[typeName]!;
  const schema: Schema = { value: declared };
  const rows = Array.from({ length: ROWS }, (_, row) => ({ value: valueAt(row) }));
  if (formatName === 'avro') {
    const file = await avroFile(typeName, rows);
    return [nanosecondsPerValue(() => read(avro({ schema }), file)), Number.NaN];
  }
  if (formatName === 'orc') {
    const file = orcFile(write(parquet({ schema }), rows));
    if (file === null) return [Number.NaN, Number.NaN];
    return [nanosecondsPerValue(() => read(orc({ schema }), file)), Number.NaN];
  }
  let format: InputFormat<unknown> & OutputFormat<never>;
  if (formatName === 'parquet') format = parquet({ schema });
  else if (formatName === 'jsonLines') format = jsonLines({ schema });
  else if (typeof declared === 'string') format = csv({ schema: { value: declared } });
  else return [Number.NaN, Number.NaN];
  const file = write(format, rows);
  return [
    nanosecondsPerValue(() => read(format, file)),
    nanosecondsPerValue(() => write(format, rows)),
  ];
}

function measureInProcess(formatName: string, typeName: string): number[] {
  const args = [...process.execArgv, import.meta.filename, formatName, typeName];
  return execFileSync(process.execPath, args, { encoding: 'utf8' }).split(' ').map(Number);
}

function printTable(): void {
  const printRow = (title: string, cells: readonly string[]): void =>
    console.log(title.padEnd(15) + cells.map((cell) => cell.padStart(16)).join(''));
  console.log(
    'Nanoseconds per value, and their ratio to those of a string. ORC needs a python3 with pyarrow.',
  );
  printRow(
    '',
    FORMATS.flatMap((name) => [`read ${name}`, 'write']),
  );
  let ofString: readonly number[] = [];
  for (const typeName of Object.keys(TYPES)) {
    const times = FORMATS.flatMap((formatName) => measureInProcess(formatName, typeName));
    if (typeName === 'string') ofString = times;
    const cellOf = (time: number, at: number): string =>
      Number.isNaN(time)
        ? '-'
        : `${time.toFixed(0)} ${(time / ofString[at]!).toFixed(1).padStart(4)}×`;
    printRow(typeName, times.map(cellOf));
  }
}

const [onlyFormat, onlyType = 'string'] = process.argv.slice(2);
if (onlyFormat === undefined) printTable();
else console.log((await measure(onlyFormat, onlyType)).join(' '));
