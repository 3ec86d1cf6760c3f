// Executes the examples in the documentation. It writes and type-checks their files, runs their
// commands against the built command line, and compares the output with the page.
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { ROOT } from '@lisping/test-support/cli';
import { useSandbox } from '../../packages/cli/test/support/lisping.ts';
import { blocksIn } from './markdown.ts';
import { searchPath, testPage } from './snippets.ts';

/** The guide's pages in reading order, since later pages use the files of earlier ones. */
const guide = Array.from(
  readFileSync(join(ROOT, 'docs/README.md'), 'utf8').matchAll(/^\d+\. \[.*?\]\((.*?)\)/gm),
  ([, name]) => `docs/${name}`,
);

const pages = [
  'README.md',
  ...guide,
  'docs/guide/mrjob-and-spark.md',
  'docs/guide/simulating-your-own-protocol.md',
  ...readdirSync(join(ROOT, 'examples')).map((name) => `examples/${name}/README.md`),
].map((path) => ({ path, blocks: blocksIn(join(ROOT, path)) }));

const scratch = useSandbox({ 'package.json': '{ "type": "module" }' }).path;
const bin = join(scratch, 'bin');
/** The working directory of a page. The guide's pages share one. */
const homeOf = (path: string): string =>
  join(scratch, guide.includes(path) ? 'guide' : path.replaceAll(/[/.]/g, '-'));

beforeAll(() => {
  mkdirSync(bin);
  const command = join(ROOT, 'packages/cli/bin/lisping.js');
  writeFileSync(join(bin, 'lisping'), `#!/bin/sh\nexec "${process.execPath}" "${command}" "$@"\n`);
  chmodSync(join(bin, 'lisping'), 0o755);
  symlinkSync(join(ROOT, 'node_modules'), join(scratch, 'node_modules'));
  for (const home of new Set(pages.map(({ path }) => homeOf(path)))) {
    mkdirSync(home);
    symlinkSync(join(ROOT, 'examples'), join(home, 'examples'));
  }
  // The README's test runs in a project from `lisping init`.
  const config = 'vitest.config.ts';
  copyFileSync(
    join(ROOT, 'packages/cli/templates/shared', config),
    join(homeOf('README.md'), config),
  );
});

describe.each(pages.filter(({ blocks }) => blocks.length > 0))('$path', ({ path }) => {
  const env = { PATH: searchPath(bin) };
  testPage(path, { home: homeOf(path), env });
});

test('every TypeScript file of the pages type-checks', async () => {
  const { default: ts } = await import('typescript');
  const files = pages.flatMap(({ path, blocks }) =>
    blocks
      .filter(({ language, info }) => language === 'ts' && info.has('file'))
      .map(({ info }) => join(homeOf(path), info.get('file') ?? '')),
  );
  expect(files.length).toBeGreaterThan(0);
  const config = ts.readConfigFile(join(ROOT, 'tsconfig.base.json'), (path) =>
    readFileSync(path, 'utf8'),
  );
  const { options } = ts.parseJsonConfigFileContent(config.config, ts.sys, ROOT);
  // Only a file that uses a Node module or `process` may need Node's types.
  const usesNode = (file: string): boolean =>
    /from 'node:|\bprocess\./.test(readFileSync(file, 'utf8'));
  const problems = [false, true].flatMap((hasNodeTypes) => {
    const program = ts.createProgram(
      files.filter((file) => usesNode(file) === hasNodeTypes),
      {
        ...options,
        composite: false,
        declaration: false,
        noEmit: true,
        rewriteRelativeImportExtensions: false,
        resolveJsonModule: true,
        ...(hasNodeTypes
          ? { types: ['node'], typeRoots: [join(ROOT, 'node_modules/@types')] }
          : { typeRoots: [] }),
      },
    );
    return ts.getPreEmitDiagnostics(program).map((problem) => ({
      file: problem.file?.fileName,
      message: ts.flattenDiagnosticMessageText(problem.messageText, '\n'),
    }));
  });
  expect(problems).toEqual([]);
});

test('the scripts that the pages name exist', () => {
  const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  for (const { path } of pages) {
    const text = readFileSync(join(ROOT, path), 'utf8');
    for (const [, name = ''] of text.matchAll(/npm run (?:-s )?([a-z:-]+)/g)) {
      expect(Object.keys(scripts)).toContain(name);
    }
  }
});
