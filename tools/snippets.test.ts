// Executes the examples in the documentation. It writes and type-checks their files, runs their
// commands against the built command line, and compares the output with the page.
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import ts from 'typescript';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ROOT } from './cli.ts';
import { blocksIn, type Block } from './markdown.ts';

/** The guide's pages in reading order, since later pages use the files of earlier ones. */
const guide = Array.from(
  readFileSync(join(ROOT, 'docs/guide/README.md'), 'utf8').matchAll(/^\d+\. \[.*?\]\((.*?)\)/gm),
  ([, name]) => `docs/guide/${name}`,
);

const pages = [
  'README.md',
  'docs/guide/README.md',
  ...guide,
  'docs/mrjob.md',
  'docs/simulating-your-own-machine.md',
  ...readdirSync(join(ROOT, 'examples')).map((name) => `examples/${name}/README.md`),
].map((path) => ({ path, blocks: blocksIn(join(ROOT, path)) }));

/** REWRITE=1 updates the output blocks, except those with an ellipsis. */
const isRewriting = process.env['REWRITE'] === '1';

/** The commands allowed in `checkout` blocks. They are not executed, so this catches typos. */
const checkoutCommands =
  /^(npm (start|cit)|npm run -s [a-z:]+( -- .*)?|npm install --global "\$\(npm run -s pack\)")( *#.*)?$/;

const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'lisping-snippets-')));
const bin = join(scratch, 'bin');
/** The working directory of a page. The guide's pages share one. */
const homeOf = (path: string): string =>
  join(scratch, path.startsWith('docs/guide/') ? 'guide' : path.replaceAll(/[/.]/g, '-'));

beforeAll(() => {
  mkdirSync(bin);
  const command = join(ROOT, 'packages/cli/bin/lisping.js');
  writeFileSync(join(bin, 'lisping'), `#!/bin/sh\nexec "${process.execPath}" "${command}" "$@"\n`);
  chmodSync(join(bin, 'lisping'), 0o755);
  symlinkSync(join(ROOT, 'node_modules'), join(scratch, 'node_modules'));
  writeFileSync(join(scratch, 'package.json'), '{ "type": "module" }');
  for (const home of new Set(pages.map(({ path }) => homeOf(path)))) {
    mkdirSync(home);
    symlinkSync(join(ROOT, 'examples'), join(home, 'examples'));
  }
});
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

/** The current directory of each page, so that `cd` carries over between blocks. */
const directories = new Map<string, string>();

interface CommandResult {
  readonly exit: number | null;
  readonly text: string;
}

/** Makes the shell report its final directory on descriptor 3. */
const REPORT_DIRECTORY = "trap 'pwd >&3' EXIT\n";

/** Runs a block and returns its stdout, followed by its stderr if it failed. */
function execute(home: string, { text, info }: Block): CommandResult {
  const { status, stdout, stderr, output } = spawnSync(
    'sh',
    ['-e', '-c', `${REPORT_DIRECTORY}${text}`],
    {
      cwd: directories.get(home) ?? home,
      encoding: 'utf8',
      stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
      env: {
        ...process.env,
        PATH: `${bin}${delimiter}${dirname(process.execPath)}${delimiter}${process.env['PATH'] ?? ''}`,
        NO_COLOR: '1',
        LC_ALL: 'C',
      },
    },
  );
  directories.set(home, output[3]?.trim() || home);
  const failed = status !== Number(info.get('exit') ?? 0);
  return { exit: status, text: failed || status !== 0 ? `${stdout}${stderr}` : stdout };
}

/** Masks durations and simulation statistics, which vary between runs and versions. */
function withoutFigures(text: string): string {
  return text
    .split('\n')
    .map((line) =>
      /^ +(Faults|Maps|Reduces|Trace|Duration) /.test(line)
        ? line.replaceAll(/\d[\d., ]*/g, '# ')
        : line,
    )
    .map((line) =>
      line
        .replaceAll(/\b[0-9a-f]{16}\b/g, '#')
        .replaceAll(/ +/g, ' ')
        .trimEnd(),
    )
    .join('\n')
    .trim();
}

/** Converts expected output to a pattern in which … matches any text. */
function patternOf(text: string): RegExp {
  const literal = (part: string): string => part.replaceAll(/[.*+?^${}()|[\]\\]/g, '\\$&');
  return new RegExp(`^${withoutFigures(text).split('…').map(literal).join('[^]*')}$`);
}

function rewrite(path: string, before: string, after: string): void {
  const page = readFileSync(join(ROOT, path), 'utf8');
  const open = '```text output\n';
  const lines = after.split('\n').map((line) => line.trimEnd());
  writeFileSync(
    join(ROOT, path),
    page.replace(open + before, () => open + lines.join('\n')),
  );
}

describe.each(pages)('$path', ({ path, blocks }) => {
  const tags = path === 'README.md' ? [] : ['long'];
  let result: CommandResult = { exit: null, text: 'nothing was executed before this' };

  test.each(blocks.map((block) => ({ ...block, block })))(
    'line $line: $language',
    { tags },
    ({ block, language, info, text }) => {
      const file = info.get('file');
      if (file !== undefined) {
        mkdirSync(dirname(join(homeOf(path), file)), { recursive: true });
        writeFileSync(join(homeOf(path), file), text);
      } else if (language === 'sh' && info.has('checkout')) {
        for (const line of text.trim().split('\n')) expect(line).toMatch(checkoutCommands);
      } else if (language === 'sh') {
        result = execute(homeOf(path), block);
        expect(result.exit, result.text).toBe(Number(info.get('exit') ?? 0));
      } else if (info.has('output')) {
        if (patternOf(text).test(withoutFigures(result.text))) return;
        if (isRewriting && !text.includes('…')) rewrite(path, text, result.text);
        else expect(result.text).toBe(text);
      } else {
        expect(language, 'a code block must be executable').toBe('text');
      }
    },
  );
});

test('every TypeScript file of the pages type-checks', { tags: 'long' }, () => {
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
    for (const [, name = ''] of text.matchAll(/npm run (?:-s )?([a-z:]+)/g)) {
      expect(Object.keys(scripts)).toContain(name);
    }
  }
});
