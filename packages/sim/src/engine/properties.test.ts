import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { OMISSIONS } from './properties.ts';

test('the guide lists the properties that sim leaves out', () => {
  const guide = readFileSync(
    new URL('../../../../docs/guide/simulating.md', import.meta.url),
    'utf8',
  );
  const rows = Array.from(guide.matchAll(/^\| `([\w-]+)` +\| ([^|]*?) +\|$/gm), (row) =>
    row.slice(1),
  );
  expect(rows).toEqual(Object.entries(OMISSIONS).filter(([, reason]) => reason !== null));
});
