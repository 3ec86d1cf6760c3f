// Writes the vitest file of `--as-test`: one call of a matcher from `lisping/vitest`.
import { closeSync, existsSync, mkdirSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { isUrl, LispingError, type InputBytes } from '@lisping/core';
import { changedSettings, type RunSettings } from '@lisping/runtime/driver';
import { jobEnvironment, mayBeSecret } from '@lisping/runtime/host';
import { withFileErrors } from '@lisping/storage/io';

/** A test of a job. Paths are relative to the current directory. */
export interface JobTest {
  readonly title: string;
  readonly matcher: 'toSurviveFaults' | 'toPassCheck';
  readonly job: string | { readonly builtIn: 'word-count' };
  /** The name of a job's only input is ''. */
  readonly inputs: readonly { readonly name: string; readonly source: string | InputBytes }[];
  readonly settings: RunSettings;
  /** The other options of the matcher. Undefined values and empty objects are left out. */
  readonly options: Readonly<Record<string, unknown>>;
}

/** @throws LISPING_E_FILE if `file` exists. */
export function assertTestFileIsNew(file: string): void {
  if (!existsSync(file)) return;
  throw new LispingError('LISPING_E_FILE', `The --as-test file ${file} already exists`, {
    hint: 'Choose another path, or delete the file.',
  });
}

/** Writes the complete test file or nothing. @throws LISPING_E_FILE, LISPING_E_DISK_FULL */
export function writeTest(file: string, test: JobTest): void {
  const source = sourceOf(file, test);
  withFileErrors(`the test ${file}`, () => {
    mkdirSync(dirname(file), { recursive: true });
    const fd = openSync(file, 'wx');
    try {
      writeFileSync(fd, source);
    } catch (error) {
      // A partial file would block the next attempt.
      rmSync(file, { force: true });
      throw error;
    } finally {
      closeSync(fd);
    }
  });
}

/** Large inputs, and the detection of a job that hangs, need more than vitest's five seconds. */
const TEST_TIMEOUT_MS = 300_000;

function sourceOf(file: string, test: JobTest): string {
  const { title, matcher, job, inputs, settings } = test;
  const at = (path: string): Code | string =>
    isUrl(path) ? path : new Code(`path(${quoted(relativeTo(file, path))})`);
  const filesOf = (name: string): unknown => {
    const own = inputs
      .filter((input) => input.name === name)
      .map(({ source }) => (typeof source === 'string' ? at(source) : inMemory(source)));
    if (own.length <= 1) return own[0];
    const hasOnlyPaths = own.every((file) => typeof file === 'string' || file instanceof Code);
    return hasOnlyPaths ? own : { files: own };
  };
  const hasNames = inputs.some(({ name }) => name !== '');
  const changed = changedSettings(settings);
  const options = Object.entries({
    input: hasNames
      ? Object.fromEntries(inputs.map(({ name }) => [name, filesOf(name)]))
      : filesOf(''),
    ...changed,
    env: variablesInTest(changed.env ?? {}),
    files: Object.fromEntries(
      Object.entries(settings.files).map(([name, path]) => [name, at(path)]),
    ),
    ...test.options,
  }).filter(([, value]) => value !== undefined && literal(value) !== '{}');
  const subject = literal(typeof job === 'string' ? at(job) : job);
  const call = `await expect(${subject}).${matcher}({
${options.map(([name, value]) => `    ${name}: ${literal(value, '    ')},\n`).join('')}  });`;
  const hasPaths = call.includes('path(');
  const parameter = /\.[cm]?js$/.test(file) ? 'name' : 'name: string';
  return `// Written by \`lisping ${matcher === 'toPassCheck' ? 'check' : 'replay'} --as-test\`.
${hasPaths ? "import { join } from 'node:path';\n" : ''}import { expect, test, vi } from 'vitest';
import 'lisping/vitest';
${hasPaths ? `\nconst path = (${parameter}) => join(import.meta.dirname, name);\n` : ''}
test(${quoted(title)}, { timeout: ${TEST_TIMEOUT_MS} }, async () => {
  vi.stubEnv('TZ', ${quoted(jobEnvironment(settings.env, {}).passed.TZ)});
  ${call}
});
`;
}

/** A test gets committed, so it reads each possible secret from its own environment. */
function variablesInTest(env: Readonly<Record<string, string>>): object {
  const read = (name: string): Code => {
    const message = quoted(`Set the environment variable ${name}`);
    return new Code(`process.env[${quoted(name)}] ?? expect.unreachable(${message})`);
  };
  return Object.fromEntries(
    Object.entries(env).map(([name, value]) => [name, mayBeSecret(name) ? read(name) : value]),
  );
}

function relativeTo(file: string, target: string): string {
  return relative(dirname(resolve(file)), resolve(target)).replaceAll('\\', '/');
}

function inMemory({ path: name, bytes }: InputBytes): object {
  const buffer = Buffer.from(bytes);
  const text = buffer.toString('utf8');
  if (!buffer.equals(Buffer.from(text))) {
    return { name, content: new Code(`Buffer.from('${buffer.toString('base64')}', 'base64')`) };
  }
  return text.endsWith('\n')
    ? { name, lines: text.slice(0, -1).split('\n') }
    : { name, content: text };
}

/** An expression, which `literal` does not quote. */
class Code {
  readonly source: string;

  constructor(source: string) {
    this.source = source;
  }
}

const ONE_LINE_MAX = 80;

/** Formats plain data as TypeScript, on one line if it fits. */
function literal(value: unknown, indent = ''): string {
  if (value instanceof Code) return value.source;
  if (typeof value === 'string') return quoted(value);
  if (typeof value !== 'object' || value === null) return String(value);
  const inner = `${indent}  `;
  const [open, close, pad] = Array.isArray(value) ? ['[', ']', ''] : ['{', '}', ' '];
  const items = Object.entries(value).map(([name, item]) => {
    const key = /^[a-z_]\w*$/i.test(name) ? name : quoted(name);
    return (Array.isArray(value) ? '' : `${key}: `) + literal(item, inner);
  });
  if (items.length === 0) return open + close;
  const line = open + pad + items.join(', ') + pad + close;
  if (line.length <= ONE_LINE_MAX) return line;
  return `${open}\n${items.map((item) => `${inner}${item},\n`).join('')}${indent}${close}`;
}

function quoted(text: string): string {
  // vitest obeys directives that start with "@" anywhere in a file, even in a string.
  const json = JSON.stringify(text).replaceAll(/@(?=vitest-|jest-|module-)/g, String.raw`\x40`);
  return json.includes("'") || json.includes('\\"') ? json : `'${json.slice(1, -1)}'`;
}
