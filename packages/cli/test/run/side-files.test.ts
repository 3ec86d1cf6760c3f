// The errors of a dataset's side files. The conformance suite has a side file on every engine.
import { lines, read, run, sideFile } from 'lisping';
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
