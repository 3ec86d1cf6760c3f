import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { digestOfPath, jobEnvironment } from '@lisping/runtime/host';
import { expect, onTestFinished, test } from 'vitest';
import { describeSources, withClientFacts } from './client-facts.ts';

function createDirectory(): string {
  const root = mkdtempSync(join(tmpdir(), 'lisping-bundle-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  return root;
}

function factsOf(source: string, parameters: Record<string, string> = {}, file = 'job.ts') {
  const root = createDirectory();
  mkdirSync(join(root, 'node_modules/a'), { recursive: true });
  writeFileSync(join(root, file), source);
  const environment = jobEnvironment({}, { RATE: '5', APP_URL: '', PATH: '', _: '' });
  const sources = describeSources(source, [join(root, file)], root);
  return withClientFacts(environment, sources, parameters);
}

test.each([
  ["const settings = { RATE: '1', ...process.env };", ['RATE']],
  ['const { RATE = 1 } = structuredClone(process.env);', ['RATE']],
  ["const RATE = copy(process.env)['RATE'];", ['RATE']],
  ['f(`${copy(process.env).RATE}`);', ['RATE']],
  ["Object.keys(process.env).filter((name) => name.startsWith('APP_'));", ['APP_URL']],
  ["copy(process.env, (_) => 'Pass --input PATH'); // RATE", []],
  ["const PATH = 'a'; copy(process.env, PATH);", []],
  ["process.env.STAGE === 'PATH'", []],
])('%s spells the variables %j', (source, spelled) => {
  expect(factsOf(source).spelled).toEqual(spelled);
});

test('a library spells no variables', () => {
  const source = '({ ...process.env }).RATE';
  expect(factsOf(source, {}, 'node_modules/a/index.js').spelled).toEqual([]);
});

test('lists the working directory and the named paths, if the bundle can look for files', () => {
  const [named, given] = [createDirectory(), createDirectory()];
  writeFileSync(join(given, 'a.txt'), '');
  const call = `existsSync('${named.replaceAll('\\', '/')}')`;
  const { clientFiles } = factsOf(`import "node:fs"; ${call}`, { lists: given });
  for (const path of ['./package.json', named, join(given, 'a.txt')])
    expect(clientFiles).toContain(digestOfPath(path));
  expect(factsOf(call, { lists: given }).clientFiles).toEqual([]);
});
