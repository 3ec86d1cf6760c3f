// Checks the style rules that the linter cannot, and that each lint and compiler ban takes effect.
import { spawnSync } from 'node:child_process';
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

const root = fileURLToPath(new URL('../..', import.meta.url));

const linesMax = 700;
/** The code of an `@example` is laid out for an editor's tooltip, and does not count as lines. */
const EXAMPLE = /(?<=\* @example\n)( *\* .*\n)+/g;

/** The folders that have no I/O, clock, randomness or promises. */
const PURE = ['core/src/records', 'core/src/protocol'];

/**
 * The exhaustive search hashes the state of these folders by reflection, which cannot see a `#`
 * field.
 */
const REFLECTED = ['core/src/protocol', 'sim/src/simulator'];

const isTest = (path: string): boolean => /\.test(-d)?\.ts$/.test(path);

/** Lists the TypeScript files under `directory`, except tests, relative to the root. */
function sourcesIn(directory: string): string[] {
  return readdirSync(join(root, directory), { recursive: true, encoding: 'utf8' })
    .map((path) => join(directory, path))
    .filter((path) => path.endsWith('.ts') && !isTest(path))
    .sort();
}

const packages = readdirSync(join(root, 'packages')).map((name) => `${name}/src`);

/**
 * Returns `path: problem` for each problem that `problemsIn` finds in these folders of `packages`.
 */
function offenders(names: readonly string[], problemsIn: (text: string) => string[]): string[] {
  return names
    .flatMap((name) => sourcesIn(join('packages', name)))
    .flatMap((path) =>
      problemsIn(readFileSync(join(root, path), 'utf8')).map((problem) => `${path}: ${problem}`),
    );
}

function layoutProblems(text: string): string[] {
  const problems: string[] = [];
  if (!/^\/[/*]/.test(text)) problems.push('no opening comment');
  const lines = text.replaceAll(EXAMPLE, '').split('\n');
  if (lines.length > linesMax) problems.push(`more than ${linesMax} lines`);
  return problems;
}

/** Finds syntax that oxlint cannot ban: asynchronous code, and powers that may be inexact. */
function forbiddenSyntax(text: string): string[] {
  const found: string[] = [];
  const isWhole = (node: ts.Node): boolean => ts.isNumericLiteral(node) && /^\d+$/.test(node.text);
  const visit = (node: ts.Node): void => {
    if (node.kind === ts.SyntaxKind.AsyncKeyword) found.push('async');
    if (node.kind === ts.SyntaxKind.AwaitKeyword || ts.isAwaitExpression(node)) found.push('await');
    if (node.kind === ts.SyntaxKind.ImportKeyword && ts.isCallExpression(node.parent))
      found.push('import()');
    if (ts.isTypeReferenceNode(node) && /^Promise(Like)?$/.test(node.typeName.getText()))
      found.push('Promise');
    if (node.kind === ts.SyntaxKind.AsteriskAsteriskEqualsToken) found.push('**');
    if (
      ts.isBinaryExpression(node) &&
      node.operatorToken.kind === ts.SyntaxKind.AsteriskAsteriskToken &&
      !ts.isBigIntLiteral(node.left) &&
      !(isWhole(node.left) && (node.left.getText() === '2' || isWhole(node.right)))
    )
      found.push('**');
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile('x.ts', text, ts.ScriptTarget.Latest, true));
  return [...new Set(found)];
}

test('every source file starts with a comment, is not too long, and hides no state from the search', () => {
  expect(offenders(packages, layoutProblems)).toEqual([]);
  expect(offenders(REFLECTED, (text) => text.match(/this\.#\w+/) ?? [])).toEqual([]);
});

test('a command in a message gets its values through shellCommand, which quotes them', () => {
  const command =
    /\\`(?:lisping|hdfs|hadoop|yarn|npm|mkdir|rm|chmod|chown|--[a-z-]+) [^`]*\$\{[^`]*`/g;
  const namesOwnCommand = (text: string): boolean => /--(?:help|as-test)\\`$/.test(text);
  const findUnquoted = (text: string): string[] =>
    (text.match(command) ?? []).filter((match) => !namesOwnCommand(match));
  expect(findUnquoted('`Run \\`lisping head ${path}\\`.`')).toHaveLength(1);
  expect(offenders(packages, findUnquoted)).toEqual([]);
});

test('the pure folders are synchronous and exact', () => {
  expect(offenders(PURE, forbiddenSyntax)).toEqual([]);
});

test('the syntax check finds asynchronous and inexact code, and accepts exact code', () => {
  const examples: [code: string, found: string[]][] = [
    ['export const f = async () => 1;', ['async']],
    ['class C { async m() {} }', ['async']],
    ['for await (const x of xs) f(x);', ['await']],
    ['export const x = await y;', ['await']],
    ['import("./x.ts");', ['import()']],
    ['export type P = Promise<void>;', ['Promise']],
    ['export const p = x ** 0.5;', ['**']],
    ['x **= 2;', ['**']],
    ['export const big = 10 ** 6 + 2 ** bits; function* g() {}', []],
    ['export const exact = 5n ** exponent;', []],
  ];
  expect(examples.map(([code]) => [code, forbiddenSyntax(code)])).toEqual(examples);
});

describe('oxlint rejects', () => {
  /** The folder, the rule, and code that violates it. */
  const bans: [string, string, string][] = [
    ...[...PURE, 'sim/src/simulator'].flatMap((name): [string, string, string][] => [
      [name, 'no-restricted-globals', 'export const x: unknown = Date;'],
      [name, 'no-restricted-properties', 'export const x = Math.random();'],
    ]),
    ['core/src/records', 'require-array-sort-compare', `export const x = ['a'].sort();`],
    ['core/src/records', 'no-explicit-any', 'export const x = (value: any): void => void value;'],
    [
      'core/src/records',
      'switch-exhaustiveness-check',
      `export function f(x: 'a' | 'b'): number { switch (x) { case 'a': return 1; } return 2; }`,
    ],
    ['storage/src/io', 'max-len', `//${' word'.repeat(20)}\nexport {};`],
    ['core/src/records', 'no-unused-vars', 'const unused = 1; export {};'],
    [
      'storage/src/io',
      'no-restricted-imports',
      `export { x } from '../../../../tools/test/markdown.ts';`,
    ],
    [
      'runtime/src/local',
      'no-floating-promises',
      'export const f = (g: () => Promise<void>): void => { g(); };',
    ],
  ];

  // The bans depend on the path, so the snippets go into a replica of the directory tree.
  let copy: string;
  const refused = new Map<string, string>();

  beforeAll(() => {
    copy = mkdtempSync(join(tmpdir(), 'lisping-tidy-'));
    for (const name of ['.oxlintrc.json', 'tsconfig.json'])
      copyFileSync(join(root, name), join(copy, name));
    for (const name of ['node_modules', 'tools']) symlinkSync(join(root, name), join(copy, name));
    bans.forEach(([name, , code], index) => {
      mkdirSync(join(copy, 'packages', name), { recursive: true });
      const file = join(copy, 'packages', name, `ban-${index}.ts`);
      writeFileSync(file, `${code}\n`);
    });
    const tools = join(root, 'tools/node_modules/.bin');
    const { stdout } = spawnSync('oxlint', ['--type-aware', '-f', 'unix', 'packages'], {
      cwd: copy,
      env: { ...process.env, PATH: `${tools}${delimiter}${process.env['PATH']}` },
      encoding: 'utf8',
    });
    for (const line of stdout.split('\n')) {
      const file = basename(line.split(':')[0] ?? '');
      refused.set(file, `${refused.get(file) ?? ''}${line}\n`);
    }
  });

  afterAll(() => rmSync(copy, { recursive: true, force: true }));

  test.each(bans.map(([name, rule, code], index) => ({ name, rule, code, index })))(
    'in $name ($rule): $code',
    ({ rule, index }) => {
      expect(refused.get(`ban-${index}.ts`) ?? 'nothing was refused').toContain(`(${rule})`);
    },
  );
});

test.each(PURE)('in %s, the compiler rejects the globals of hosts, and no built-in', (name) => {
  const names =
    'Buffer TextDecoder TextEncoder clearTimeout console crypto fetch performance process queueMicrotask require setImmediate setInterval setTimeout structuredClone window';

  /** Compiles `code` as a file of the folder and returns the errors. */
  const compile = (code: string): string[] => {
    const config = join(root, 'tools/build/tsconfig.pure.json');
    const parsed = ts.getParsedCommandLineOfConfigFile(
      config,
      {},
      {
        ...ts.sys,
        onUnRecoverableConfigFileDiagnostic: (problem) => {
          throw new Error(ts.flattenDiagnosticMessageText(problem.messageText, '\n'));
        },
      },
    );
    if (parsed === undefined) throw new Error(`${config} cannot be read`);
    const { options } = parsed;
    const virtual = join(root, 'packages', name, 'no-such-file.ts');
    const host = ts.createCompilerHost(options);
    const fileExists = host.fileExists.bind(host);
    const getSourceFile = host.getSourceFile.bind(host);
    host.fileExists = (path) => path === virtual || fileExists(path);
    host.getSourceFile = (path, version, ...rest) =>
      path === virtual
        ? ts.createSourceFile(path, code, version)
        : getSourceFile(path, version, ...rest);
    return ts
      .getPreEmitDiagnostics(ts.createProgram([virtual], options, host))
      .map((problem) => ts.flattenDiagnosticMessageText(problem.messageText, '\n'));
  };

  const builtIn = 'export const x: Uint8Array = new Uint8Array(4).toSorted();';
  const errors = compile(builtIn + names.replaceAll(/\w+/g, 'export const _$&: unknown = $&;'));
  const rejected = errors.map((error) => /^Cannot find name '(\w+)'/.exec(error)?.[1] ?? error);
  expect(rejected).toEqual(names.split(' '));
});
