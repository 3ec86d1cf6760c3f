// The directories that `lisping init` refuses. tools/test/package.long.test.ts tests the projects
// that it writes.
import { expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';

const occupied = useSandbox({ 'full/.env': 'mine', file: 'mine' });

test.each([
  [['full'], '"full" is not empty: it contains .env'],
  [['file'], '"file" is not a directory'],
  [['file/below'], 'Cannot write file/below (ENOTDIR)'],
  [[''], 'unset shell variable'],
  [['new', '--template', 'wordcount'], 'dataset, job'],
])('refuses %j and changes nothing', async (args, message) => {
  const result = await occupied.lisping('init', ...args);
  expect(result).toMatchObject({ code: 2, stdout: '' });
  expect(result.stderr).toContain(message);
  expect(occupied.listFiles()).toEqual(['file', 'full', 'full/.env']);
});
