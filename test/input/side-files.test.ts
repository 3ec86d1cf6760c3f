// Side files in a job, and their errors. The conformance suite has a side file on every engine.
import { job, lines, read, run, sideFile, type Emit } from 'lisping';
import { expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({ 'ids.txt': '0\n1\n', 'names.json': '["ann"]' });

const ids = read('ids', lines());
const names = sideFile('names', (bytes): unknown => JSON.parse(String(bytes)));
const lookup = ids.map((_, context) => names.get(context));
const inKey = ids
  // @ts-expect-error The function of a key gets no context.
  .groupBy((_, context) => String(names.get(context)))
  .aggregate((a) => ({ n: a.count() }));
// @ts-expect-error Only the context of a job has this method.
const asInJob = ids.map((_, context) => context.file('names'));

test.each([
  [
    'a file that cannot be parsed',
    lookup,
    'ids.txt',
    /parses the side file "names" threw SyntaxError/,
  ],
  ['a function without a context', inKey, 'names.json', /needs the context of a row/],
  ['context.file()', asInJob, 'names.json', /sideFile\('names'/],
])('it explains %s', async (_, dataset, file, expected) => {
  const options = { input: sandbox.file('ids.txt'), files: { names: sandbox.file(file) } };
  await expect(run(dataset, options)).rejects.toSatisfy(({ message, hint }) =>
    expected.test(`${message} ${hint}`),
  );
});

test('every function of a job gets the file, which is parsed once for each task', async () => {
  let parses = 0;
  const size = sideFile('names', (bytes) => {
    parses++;
    return bytes.length;
  });
  const seen: Record<string, number> = {};
  const program = job({
    mapSetup(context) {
      seen['mapSetup'] = size.get(context);
    },
    map(_, emit: Emit<string, number>, context) {
      seen['map'] = size.get(context);
      emit('all', 1);
    },
    combine(key, _, emit, context) {
      seen['combine'] = size.get(context);
      emit(key, 1);
    },
    reduce(_key, _values, _emit, context) {
      seen['reduce'] = size.get(context);
    },
  });
  await run(program, {
    input: sandbox.file('ids.txt'),
    files: { names: sandbox.file('names.json') },
  });
  expect(seen).toEqual({ mapSetup: 7, map: 7, combine: 7, reduce: 7 });
  expect(parses).toBe(2);
});
