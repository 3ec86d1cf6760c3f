// Tests the warning about bundled files that are not UTF-8.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { buildModule } from './build-module.ts';
import { sourceWarnings } from './invalid-sources.ts';

test('counts the imported files with invalid UTF-8, and locates the first', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-bundle-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'valid.txt'), 'ü\uFFFD');
  writeFileSync(join(directory, 'names.csv'), 'id\nMüller', 'latin1');
  writeFileSync(join(directory, 'words.list'), 'é', 'latin1');
  writeFileSync(
    join(directory, 'job.js'),
    `export { default as a } from './valid.txt';
     export { default as b } from './names.csv';
     export { default as c } from './words.list' with { type: 'text' };`,
  );
  const built = await buildModule({
    directory,
    lisping: () => ({ external: true }),
    esbuildOptions: { entryPoints: [join(directory, 'job.js')], outfile: 'out.mjs' },
  });
  expect(sourceWarnings(built, directory)).toMatchObject([
    { count: 2, message: 'Invalid UTF-8 in names.csv at byte 4 was replaced by U+FFFD' },
  ]);
});

test.each([
  ["export default 'Müller';", ['stop']],
  ['export default /Müller/;', ['stop']],
  ["/*! Müller */ export default [/* Müller */ '\\uFFFD', '\xEF\xBF\xBD'];", []],
])('the source %s in Latin-1 gives %j', async (source, severities) => {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-bundle-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'job.ts'), source, 'latin1');
  const built = await buildModule({
    directory,
    lisping: () => ({ external: true }),
    esbuildOptions: { entryPoints: [join(directory, 'job.ts')], outfile: 'out.mjs' },
  });
  expect(sourceWarnings(built, directory).map(({ severity }) => severity)).toEqual(severities);
});
