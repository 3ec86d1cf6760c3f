// Writes the inputs of the benchmark `growth`.
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { read, run } from 'lisping';
import { hash } from '../measure.ts';
import { FORMATS, wideColumns, type Input } from './features.ts';

/** Returns the directory of an input within `scratch`, and writes it on first use. */
export async function prepareInput(input: Input, scratch: string): Promise<string> {
  const directory = join(scratch, Object.values(input).join('-'));
  if (existsSync(directory)) return directory;
  if (input.kind === 'converted') {
    const { rows, format } = input;
    await run(read('sales', FORMATS.csv).write(FORMATS[format]), {
      input: await prepareInput({ kind: 'sales', rows, files: 1 }, scratch),
      output: directory,
      delta: format === 'delta',
    });
    return directory;
  }
  mkdirSync(directory);
  const write = (file: number, header: string, lines: readonly string[]): void =>
    writeFileSync(join(directory, `${file}.csv`), `${header}\n${lines.join('\n')}\n`);
  if (input.kind === 'wide') {
    const names = wideColumns(input.columns);
    const lineOf = (row: number): string => names.map((_, column) => row + column).join();
    write(
      0,
      names.join(),
      Array.from({ length: input.rows }, (_, row) => lineOf(row)),
    );
    return directory;
  }
  const rowsPerFile = input.rows / input.files;
  const saleOf = (id: number): string =>
    [id, id % (input.rows / 4), `shop ${hash(id, 0) % 100}`, (hash(id, 1) % 1e6) / 100].join();
  for (let file = 0; file < input.files; file++) {
    const lines = Array.from({ length: rowsPerFile }, (_, at) => saleOf(file * rowsPerFile + at));
    write(file, 'id,customer,shop,amount', lines);
  }
  return directory;
}
