// Tests reading the file of `--faults`.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readFaultsFile } from './faults.ts';

function faultsFile(text: string): string {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'faults.json');
  writeFileSync(path, text);
  return path;
}

test('reports the line and column of a syntax error', () => {
  const path = faultsFile('[\n  { "at": 1, }\n]\n');
  expect(() => readFaultsFile(path)).toThrow(`Invalid JSON at ${path}:2:14: `);
});

test('reports a truncated file', () => {
  const path = faultsFile('');
  expect(() => readFaultsFile(path)).toThrow(/Invalid JSON in .*faults\.json: .*end of JSON/);
});
