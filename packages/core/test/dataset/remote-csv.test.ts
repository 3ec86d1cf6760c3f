// A remote CSV file is divided tentatively, and scanned if a split begins within quotes.
import { csv } from '@lisping/core/formats';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { read, tryRead } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

const format = csv({ header: true, schema: { id: 'int', note: 'string?' } });
const counted = read('t', format)
  .filter((_, context) => (context.counter('rows'), true))
  .distinct();
const REMOTE = { isRemote: true, parallelism: 2, splitBytes: 100 };

/** Returns a file of 40 rows, each of 10 bytes. The row with the id `multiline` has two lines. */
function fileWith(multiline: number | null): string {
  const rows = Array.from({ length: 40 }, (_, at) => at + 10).map(
    (id) => `${id},${id === multiline ? '"\n1,x"' : 'single'}\n`,
  );
  return `id,note\n${rows.join('')}`;
}

test.each([
  ['no quoted line break', null, [4], 0],
  ['a quoted line break within a split', 15, [4], 0],
  ['a quoted line break at the end of a split', 19, [4, 4], 1],
])(
  'a file with %s gives the rows and counters of a local run',
  async (_, multiline, tasks, discarded) => {
    const inputs = { t: [fileWith(multiline)] };
    const { parts } = await runInMemory(counted, inputs);
    expect(await runInMemory(counted, inputs, REMOTE)).toMatchObject({
      parts,
      tasks,
      discarded,
      summary: { counters: { rows: 40 }, inputRecords: 40, warnings: [] },
    });
  },
);

test('an error of the program is reported from the scanned file', async () => {
  const failing = read('t', format)
    .filter(({ id }) => id !== 30 || expect.unreachable())
    .distinct();
  await expect(runInMemory(failing, { t: [fileWith(null)] }, REMOTE)).rejects.toMatchObject({
    code: 'LISPING_E_JOB_THREW',
    record: { offset: 208 },
  });
});

test.each([
  [15, [4]],
  [19, [4, 4]],
])('maps write the parts of a local run, with a line break in row %d', async (multiline, tasks) => {
  const inputs = { t: [fileWith(multiline)] };
  const { parts } = await runInMemory(read('t', format), inputs, { splitBytes: 100 });
  expect(await runInMemory(read('t', format), inputs, REMOTE)).toMatchObject({ parts, tasks });
});

test('the file stays undivided if invalid records are rejected', async () => {
  const program = tryRead('t', format).rows.distinct();
  expect((await runInMemory(program, { t: [fileWith(19)] }, REMOTE)).tasks).toEqual([1]);
});

test('any file gives the same rows, wherever it is divided', async () => {
  const text = fc.string({
    unit: fc.constantFrom('a', ',', '"', '\n', '\r', '\n1,'),
    maxLength: 3,
  });
  const quoted = (field: string): string => `"${field.replaceAll('"', '""')}"`;
  const cases = fc.record({
    notes: fc.array(fc.oneof(fc.constant('plain'), text.map(quoted))),
    lineBreaks: fc.array(fc.constantFrom('\n', '\r\n', '\r', '\n\n'), {
      minLength: 1,
      maxLength: 2,
    }),
    skipLines: fc.nat(2),
    splitBytes: fc.integer({ min: 1, max: 30 }),
  });
  const property = fc.asyncProperty(cases, async ({ notes, lineBreaks, skipLines, splitBytes }) => {
    const preamble = Array.from({ length: skipLines }, () => 'skipped');
    const lines = [...preamble, 'id,note', ...notes.map((note, id) => `${id},${note}`)];
    const breakAt = (at: number): string =>
      at < skipLines ? '\n' : lineBreaks[at % lineBreaks.length]!;
    const inputs = { t: [lines.map((line, at) => line + breakAt(at)).join('')] };
    const rows = read(
      't',
      csv({ header: true, skipLines, schema: { id: 'int', note: 'string?' } }),
    ).sortBy('id');
    const local = await runInMemory(rows, inputs);
    const remote = await runInMemory(rows, inputs, { ...REMOTE, splitBytes });
    expect(remote.parts).toEqual(local.parts);
    if (notes.every((note) => !note.includes('\n'))) expect(remote.discarded).toBe(0);
  });
  await fc.assert(property, { numRuns: caseCount(100, { quick: 6 }) });
});
