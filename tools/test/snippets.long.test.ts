// Executes the examples in the documentation. It writes and type-checks their files, runs their
// commands against the built command line, and compares the output with the page.
import {
  chmodSync,
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { ROOT } from '@lisping/test-support/cli';
import { useSandbox } from '../../test/support/lisping.ts';
import { blocksIn } from './markdown.ts';
import { isExecutable, searchPath, testPage } from './snippets.ts';

/**
 * These pages need an installation or a metastore. `package.long.test.ts` runs the tutorial. The
 * other two are not run, but tests of the tarball and of a real metastore have similar commands.
 */
const NEEDS_SETUP = /tutorial|install|hive-warehouse/;

const pages = [
  'README.md',
  ...readdirSync(join(ROOT, 'docs/guide'))
    .filter((name) => !NEEDS_SETUP.test(name))
    .map((name) => `docs/guide/${name}`),
  ...readdirSync(join(ROOT, 'examples')).map((name) => `examples/${name}/README.md`),
].map((path) => ({ path, blocks: blocksIn(join(ROOT, path)) }));

const scratch = useSandbox({ 'package.json': '{ "type": "module" }' }, { checksTypes: true }).path;
const bin = join(scratch, 'bin');

/** Returns the working directory of a page. No page may need the files of another. */
function homeOf(path: string): string {
  return join(scratch, path.replaceAll(/[/.]/g, '-'));
}

beforeAll(() => {
  mkdirSync(bin);
  const command = join(ROOT, 'packages/cli/bin/lisping.js');
  writeFileSync(join(bin, 'lisping'), `#!/bin/sh\nexec "${process.execPath}" "${command}" "$@"\n`);
  chmodSync(join(bin, 'lisping'), 0o755);
  symlinkSync(join(ROOT, 'node_modules'), join(scratch, 'node_modules'));
  for (const { path } of pages) {
    const home = homeOf(path);
    mkdirSync(home, { recursive: true });
    // One section of the page on protocols runs in a checkout, as the examples do.
    if (/^examples|own-protocol/.test(path))
      symlinkSync(join(ROOT, 'examples'), join(home, 'examples'));
    if (path.startsWith('examples/')) continue;
    // These are the files of `lisping init`.
    for (const part of ['shared', 'dataset'])
      cpSync(join(ROOT, 'packages/cli/templates', part), home, { recursive: true });
  }
});

describe.each(pages.filter(({ blocks }) => blocks.some(isExecutable)))('$path', ({ path }) => {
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
  const config = ts.readConfigFile(join(ROOT, 'tsconfig.json'), (path) =>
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
        paths: {}, // a user has the built declarations
        rewriteRelativeImportExtensions: false,
        resolveJsonModule: true,
        ...(hasNodeTypes
          ? { types: ['node'], typeRoots: [join(ROOT, 'node_modules/@types')] }
          : { types: [], typeRoots: [] }),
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
