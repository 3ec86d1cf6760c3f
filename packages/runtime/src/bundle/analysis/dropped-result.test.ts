import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { isResultDropped } from './dropped-result.ts';

test.each([
  ['rows.expect(f);', true],
  ['rows.expect(f).filter(g);', true],
  ['const checked: Rows = rows.expect(f);', true],
  ['function build() { rows.expect(f); return rows; }', true],
  ['export const checked = rows.expect(f);', false],
  ['const checked = rows.expect(f); export { checked };', false],
  ['const checked = rows.expect(f); export default strict ? checked : rows;', false],
  ['tables.push(rows.expect(f));', false],
  ['export const check = () => rows.expect(f);', false],
])('%s drops the result: %s', (source, expected) => {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-dropped-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'job.ts');
  writeFileSync(file, `// A comment\n${source}\n`);
  expect(isResultDropped({ file, line: 2, column: source.indexOf('expect') + 1 })).toBe(expected);
});
