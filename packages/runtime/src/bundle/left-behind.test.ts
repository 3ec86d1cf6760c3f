import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { declareLeftBehind } from './left-behind.ts';

const FILES = ['lib/locale/de.js', 'lib/data/a.csv', 'rates.csv', 'node_modules/@a/fast/index.js'];
const NAMES = ['locale/de.js', 'data/a.csv', '../rates.csv', 'node_modules/@a/fast'];

test.each([
  ["require('./locale/' + name)", ['locale/de.js', 'node_modules/@a/fast']],
  ["join(__dirname, '..', 'rates.csv')", ['../rates.csv']],
  ["require('./locale/de.js')", []],
])('%s may load %j', (source, expected) => {
  const root = mkdtempSync(join(tmpdir(), 'lisping-bundle-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const file of [...FILES, 'lib/index.js']) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), source);
  }
  const statement = declareLeftBehind('__require', [join(root, 'lib/index.js')]);
  expect(NAMES.filter((name) => statement.includes(`"${name}"`))).toEqual(expected);
});
