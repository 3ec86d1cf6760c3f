import { expect, test } from 'vitest';
import { fingerprintOf } from './probe.ts';

test('a huge row that links to itself has a fingerprint', () => {
  const row = { text: 'x'.repeat(2 ** 23), children: [] as object[] };
  row.children.push({ parent: row });
  expect(fingerprintOf(row)).toContain('an object');
});
