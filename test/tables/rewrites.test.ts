// A run that replaces the files that it reads must keep their values, and must really delete the
// old ones.
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { parquetWriteBuffer } from 'hyparquet-writer';
import {
  csv,
  decimal,
  fromRows,
  jsonLines,
  lines,
  parquet,
  read,
  run,
  timestamp,
  tryRead,
} from 'lisping';
import { expect, onTestFinished, test } from 'vitest';
import { createSandbox } from '../support/lisping.ts';

/** Returns a sandbox with these files, and the options that rewrite its directory `t`. */
function tableWith(files: Record<string, string>) {
  const sandbox = createSandbox(files);
  onTestFinished(() => sandbox.remove());
  const output = sandbox.file('t');
  return { sandbox, rewrite: { input: output, output, overwritePartitions: 'all' } as const };
}

const rounds = (value: string) => ({
  code: 'LISPING_E_TABLE_MISMATCH',
  message: expect.stringContaining(`would round its value ${value}`),
});

test.each([
  ['date', '2026-03-02T08:30:00.120000Z', '2026-03-02T08:30:00.120001Z'],
  ['number', '0.30000000000000004', '12345678901234567.89'],
  ['number', '1.50', '1e-400'],
  ['float32', '0.1', '0.123456789'],
] as const)('in text, the type %s keeps %s, and refuses %s', async (type, exact, rounded) => {
  const quote = type === 'date' ? '"' : '';
  const asCsv = { header: true, schema: { v: type } } as const;
  const asJson = jsonLines({ schema: { v: [type] } });
  for (const [program, fileOf] of [
    [
      read('t', csv({ ...asCsv, malformed: 'skip' })).write(csv(asCsv)),
      (value: string) => `v\n${value}\n`,
    ],
    [
      tryRead('t', asJson).rows.write(asJson),
      (value: string) => `{"v":[${quote}${value}${quote}]}\n`,
    ],
  ] as const) {
    await run(program, tableWith({ 't/part-00000': fileOf(exact) }).rewrite);
    const { sandbox, rewrite } = tableWith({ 't/part-00000': fileOf(rounded) });
    await expect(run(program, rewrite)).rejects.toMatchObject(rounds(rounded));
    expect(sandbox.readDirectory('t')).toEqual({ 'part-00000': fileOf(rounded) });
    await run(program, { ...rewrite, output: sandbox.file('copy') });
  }
});

test('JSON without a schema is not rounded, unless it comes from another input', async () => {
  const { sandbox, rewrite } = tableWith({
    't/part-00000': '{"v":0.5,"text":"0.12345678901234567891"}\n',
    new: '{"v":0.12345678901234567891,"text":""}\n',
  });
  const program = read('new', jsonLines()).union(read('t', jsonLines())).write(jsonLines());
  const options = { ...rewrite, input: { new: sandbox.file('new'), t: rewrite.input } };
  await run(program, options);
  writeFileSync(sandbox.file('t/part-00009'), '{"v":1.00000000000000000001}\n');
  await expect(run(program, options)).rejects.toMatchObject(rounds('1.00000000000000000001'));
});

test("Parquet is not rounded by the input's schema, although the output has the table's", async () => {
  const { rewrite } = tableWith({});
  const schema = { at: 'timestamp', price: 'decimal(20,2)' } as const;
  const row = { at: '2026-03-02T08:30:00.000001Z', price: decimal('90071992547409.91') };
  await run(fromRows([row]).write(parquet({ schema })), { output: rewrite.output });
  const dates = read('t', parquet({ schema: { ...schema, at: 'date' } })).map((each) => ({
    ...each,
    at: timestamp(each.at),
  }));
  await expect(run(dates.write(parquet({ schema })), rewrite)).rejects.toMatchObject(
    rounds(row.at),
  );
  const numbers = read('t', parquet({ schema: { ...schema, price: 'number' } })).map((each) => ({
    ...each,
    price: decimal(String(each.price)),
  }));
  await expect(run(numbers.write(parquet({ schema })), rewrite)).rejects.toMatchObject(
    rounds('90071992547409.91'),
  );
});

test.each(['all', 'written', ['day=1']] as const)(
  '%s does not replace a linked partition',
  async (overwritePartitions) => {
    const { sandbox, rewrite } = tableWith({
      'cold/part-00000': 'id\n1\n',
      't/day=2/part-00000': 'id\n2\n',
    });
    symlinkSync('../cold', sandbox.file('t/day=1'));
    const format = csv({ header: true, schema: { id: 'int', day: 'int' } });
    const load = (day: number) =>
      fromRows([{ id: 3, day }]).write(format, { partitionBy: ['day'] });
    const { output } = rewrite;
    await expect(run(load(1), { output, overwritePartitions })).rejects.toThrow(
      'is a symbolic link',
    );
    await run(load(2), { output, overwritePartitions: 'written' });
    expect(sandbox.readDirectory('cold')).toEqual({ 'part-00000': 'id\n1\n' });
  },
);

test('columns are not rewritten as lines', async () => {
  const { sandbox, rewrite } = tableWith({ 't/part-00000': 'a,b\n1,2\n' });
  const rows = read('t', csv({ header: true, schema: { a: 'string' } }));
  await expect(run(rows.map(({ a }) => a).write(lines()), rewrite)).rejects.toThrow(
    'the output is text without any',
  );
  expect(sandbox.readDirectory('t')).toEqual({ 'part-00000': 'a,b\n1,2\n' });
});

test("a column of the null type does not hide the table's type", async () => {
  const { sandbox, rewrite } = tableWith({});
  const load = (day: number, type: 'int?' | 'number?') =>
    run(
      fromRows([{ n: 1, day }]).write(parquet({ schema: { n: type, day: 'int' } }), {
        partitionBy: ['day'],
      }),
      {
        output: rewrite.output,
        overwritePartitions: 'written',
      },
    );
  await load(1, 'int?');
  const onlyNulls = parquetWriteBuffer({
    columnData: [{ name: 'n', data: [null] }],
    schema: [
      { name: 'root', num_children: 1 },
      { name: 'n', type: 'INT32', repetition_type: 'OPTIONAL', logical_type: { type: 'NULL' } },
    ],
  });
  mkdirSync(sandbox.file('t/day=2'));
  writeFileSync(sandbox.file('t/day=2/part-0.parquet'), Buffer.from(onlyNulls));
  await expect(load(3, 'number?')).rejects.toThrow(/day=1.* has the type int in the column "n"/);
  await load(3, 'int?');
});

test('no hint leads to deleting or changing a row without saying so', async () => {
  const { rewrite } = tableWith({ 't/part-00000': '{"v":9007199254740993}\n' });
  const typed = jsonLines({ schema: { v: 'int' } });
  await expect(run(read('t', typed).write(typed), rewrite)).rejects.toMatchObject({
    hint: expect.stringContaining('would delete such records'),
  });
  await expect(run(read('t', jsonLines()).write(jsonLines()), rewrite)).rejects.toMatchObject({
    hint: expect.stringContaining("as 'bigint'"),
  });
});
