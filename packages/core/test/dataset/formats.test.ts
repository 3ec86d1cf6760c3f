// Formats that users write as classes, and formats that cannot be written or read.
import { job, type InputFormat } from '@lisping/core';
import { avro, csv, json, lines, parquet } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { fromRows, read, tryRead } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

class Formatter {
  readonly #header = 'rows\n';
  #count = 0;

  get header(): string {
    return this.#header;
  }

  format(row: unknown): string {
    return `${++this.#count} ${JSON.stringify(row)}\n`;
  }
}

class Numbered {
  openOutput(): Formatter {
    return new Formatter();
  }
}

test.each([
  [[], { 'part-00000': 'rows\n1 {"day":1,"n":2}\n' }],
  [['day'] as const, { 'day=1/part-00000': 'rows\n1 {"n":2}\n' }],
])('writes with a formatter that is a class, partitioned by %j', async (partitionBy, expected) => {
  const program = fromRows([{ day: 1, n: 2 }]).write(new Numbered(), { partitionBy });
  expect((await runInMemory(program)).parts).toEqual(expected);
});

/** Numbers the lines of a file, and so must read it whole. */
class LineNumbers implements InputFormat<number> {
  readonly #lines = lines();

  get name(): string {
    return this.#lines.name;
  }

  get splittable(): boolean {
    return !this.#lines.splittable;
  }

  open(...[split, emit, context]: Parameters<InputFormat<number>['open']>) {
    let number = 0;
    return this.#lines.open(split, (_, offset) => emit(++number, offset), context);
  }
}

test('reads twice with a format that is a class', async () => {
  const numbers = read('text', new LineNumbers());
  const total = numbers.union(numbers).aggregate((a) => ({ sum: a.sum((n) => n) }));
  const { parts } = await runInMemory(total, { text: ['a\nb\nc\n'] }, { splitBytes: 2 });
  expect(parts).toEqual({ 'part-00000': '{"sum":12}\n' });
});

test('tryRead() keeps the items of a JSON array that do not fit', async () => {
  const { rejected } = tryRead('items', json({ schema: { id: 'int' } }));
  const program = rejected.map(({ offset, text }) => ({ offset, text }));
  const { parts } = await runInMemory(program, { items: ['[{"id":1},{ },{"id":2}]'] });
  expect(parts).toEqual({ 'part-00000': '{"offset":10,"text":"{ }"}\n' });
});

test('names a format that can only be read', () => {
  const message = 'got avro(), which can only be read';
  expect(() => fromRows([1]).write(avro() as never)).toThrow(message);
  expect(() => job({ map() {}, output: avro() as never })).toThrow(message);
});

test.each([parquet(), avro({ columns: ['id'] })])(
  'only a job reads $name without a schema',
  (input) => {
    expect(() => read('sales', input)).toThrow(
      expect.objectContaining({
        code: 'LISPING_E_FORMAT',
        hint: expect.stringContaining('lisping head'),
      }),
    );
    expect(() => job({ input, map() {} })).not.toThrow();
  },
);

test('CSV with a schema needs `header` as input, but not as output', () => {
  const format = csv({ schema: { n: 'int' } });
  expect(() => read('sales', format)).toThrow('needs "header"');
  expect(() => job({ input: format, map() {} })).toThrow('needs "header"');
  expect(() => fromRows([{ n: 1 }]).write(format)).not.toThrow();
});
