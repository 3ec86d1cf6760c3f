// The bundle of a job for Hadoop. It is identified by its hash, so it must depend only on the
// sources.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { job as defineJob } from '@lisping/core';
import { beforeAll, expect, test } from 'vitest';
import { bundleForHadoop } from '../../src/streaming/bundle.ts';
import { prepareJob } from '../support/children.ts';

let scratch: string;
beforeAll(() => {
  scratch = mkdtempSync(join(tmpdir(), 'lisping-bundle-'));
  return () => rmSync(scratch, { recursive: true });
});
const jobApi = new URL('../../../cli/src/job.ts', import.meta.url).href;

const HELPER = `export const words = (line: string): string[] => line.split(' ');\n`;
const JOB = `import { job, sum } from 'lisping';
import { words } from './lib/words.ts';
export default job({
  map(line, emit) { for (const word of words(line)) emit(word, 1); },
  combine: sum,
  reduce(word, counts, emit) { emit(word, sum(counts)); },
});
`;

function writeJob(name: string, job = JOB): string {
  const directory = join(scratch, name);
  mkdirSync(join(directory, 'lib'), { recursive: true });
  writeFileSync(join(directory, 'lib/words.ts'), HELPER);
  writeFileSync(join(directory, 'job.ts'), job);
  return join(directory, 'job.ts');
}

test('is identical when rebuilt, also from another directory', async () => {
  const here = writeJob('here');
  const first = await bundleForHadoop({ file: here, jobApi });
  const again = await bundleForHadoop({ file: here, jobApi });
  const elsewhere = await bundleForHadoop({ file: writeJob('else/where/deep'), jobApi });
  // `toEqual` takes seconds for a megabyte.
  for (const { code, hash } of [again, elsewhere]) {
    expect([Buffer.compare(code, first.code), hash]).toEqual([0, first.hash]);
  }
});

test('identifies a program with CommonJS modules alike at any distance from Lisping', async () => {
  const job = `import { job, parquet } from 'lisping';
export default job({ input: parquet(), map() {} });`;
  const identify = async (name: string, text: string) =>
    (await bundleForHadoop({ file: writeJob(name, text), jobApi })).programHash;
  const near = await identify('near', job);
  expect(await identify('far/from/there', job)).toBe(near);
  expect(await identify('other', job.replace('map()', 'reduces: 2, map()'))).not.toBe(near);
});

test("identifies a program by Lisping's code and by its compiler options", async () => {
  const file = writeJob('options', 'export default class { field!: string }');
  const api = join(scratch, 'api.js');
  const identify = async (version: number, target: string) => {
    writeFileSync(api, `export const version = ${version};`);
    writeFileSync(join(file, '../tsconfig.json'), JSON.stringify({ compilerOptions: { target } }));
    return (await bundleForHadoop({ file, jobApi: pathToFileURL(api).href })).programHash;
  };
  const first = await identify(1, 'es2022');
  expect(await identify(1, 'es2020')).not.toBe(first);
  expect(await identify(2, 'es2022')).not.toBe(first);
});

test('contains no local paths', async () => {
  const { code } = await bundleForHadoop({ file: writeJob('named'), jobApi });
  const text = Buffer.from(code).toString();
  const maps = [...text.matchAll(/json;base64,([\w+/=]+)/g)].map(([, map = '']) => atob(map));
  expect(maps).toHaveLength(2);
  for (const part of [text, ...maps]) {
    expect(part).not.toContain(scratch);
    expect(part).not.toContain(process.cwd());
  }
  const sources = maps.flatMap((map) => (JSON.parse(map) as { sources: string[] }).sources);
  expect(sources).toContain('job.ts');
  expect(sources).toContain('lib/words.ts');
  expect(sources.filter((source) => source.includes('..'))).toEqual([]);
});

test('has a different hash for different sources', async () => {
  const first = await bundleForHadoop({ file: writeJob('one'), jobApi });
  const other = await bundleForHadoop({ file: writeJob('two', JOB.replace('1', '2')), jobApi });
  expect(other.hash).not.toBe(first.hash);
});

test('reports the line of a compile error', async () => {
  const file = writeJob(
    'broken',
    `import { job } from 'lisping';\n\nexport default job({ map( });\n`,
  );
  await expect(bundleForHadoop({ file, jobApi })).rejects.toMatchObject({
    code: 'LISPING_E_JOB_COMPILE',
    where: { file, line: 3 },
  });
});

const TRANSPILED = `Object.defineProperty(exports, '__esModule', { value: true });
exports.default = require('lisping').job({ map(line, emit) { emit(line, 1); } });
`;

// An .mjs file that imports CommonJS gets all of `exports` as the default, so a transpiled job lies
// one level deeper.
test('runs a CommonJS job that an .mjs file exports again', async () => {
  const children = await prepareJob(
    "export { default } from './built.cjs';",
    defineJob({ map() {} }),
    {
      name: 'job.mjs',
      siblings: { 'built.cjs': TRANSPILED },
    },
  );
  const exit = children.map('0\ta\n');
  children.remove();
  expect(exit).toMatchObject({ failure: undefined, code: 0, out: 'a\t1\n' });
});
