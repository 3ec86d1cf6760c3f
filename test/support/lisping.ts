// Runs the built `lisping` executable in a temporary directory.
import { spawn, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll } from 'vitest';
import { installLenientCompiler } from './lenient-compiler.ts';
import { runInWarmProcess, type ProcessResult } from './warm-process.ts';

export type { ProcessResult };

/** The path of the executable. */
export const BIN: string = fileURLToPath(
  new URL('../../packages/cli/bin/lisping.js', import.meta.url),
);

/** The variables of the developer's shell that would change what a command prints. */
const UNSET = { NO_COLOR: undefined, FORCE_COLOR: undefined, LISPING_DEBUG: undefined };

type Files = Readonly<Record<string, string | Uint8Array>>;

interface SandboxOptions {
  /** Uses the real compiler, instead of one that accepts every program. [default: false] */
  readonly checksTypes?: boolean;
}

/** A temporary directory in which to run `lisping`. */
export interface Sandbox {
  readonly path: string;
  /** Lists all paths in the directory, recursively and in sorted order. */
  listFiles(): string[];
  /** Reads the files below a subdirectory, in sorted order. Each character stands for one byte. */
  readDirectory(name: string): Record<string, string>;
  /** Returns the absolute path of a file in the directory. */
  file(name: string): string;
  /** Runs a command in a process that earlier commands of the test file have used. */
  lisping(...args: readonly string[]): Promise<ProcessResult>;
  /** Like `lisping`, with additional environment variables. */
  lispingWithEnv(
    environment: Readonly<Record<string, string>>,
    ...args: readonly string[]
  ): Promise<ProcessResult>;
  /**
   * Starts a new process. Use it if the process is the subject: for signals, start-up or exit
   * handlers.
   */
  start(...args: readonly string[]): {
    readonly process: ChildProcess;
    readonly result: Promise<ProcessResult>;
  };
  startWithEnv(
    environment: Readonly<Record<string, string>>,
    ...args: readonly string[]
  ): ReturnType<Sandbox['start']>;
  remove(): void;
}

/** Creates a sandbox with these files, in a test or a hook. Call `remove()` when done. */
export function createSandbox(files: Files, options: SandboxOptions = {}): Sandbox {
  const sandbox = sandboxAt(temporaryPath());
  populate(sandbox, files, options);
  return sandbox;
}

/**
 * Returns a sandbox for all tests of a file or a suite. Its directory exists only while those tests
 * run, so loading the file has no effect. The hooks that follow the call can use the directory.
 */
export function useSandbox(files: Files, options: SandboxOptions = {}): Sandbox {
  const sandbox = sandboxAt(temporaryPath());
  beforeAll(() => populate(sandbox, files, options));
  afterAll(() => sandbox.remove());
  return sandbox;
}

/** The parent directory belongs to the sandbox too. It holds the compiler of its programs. */
function temporaryPath(): string {
  return join(realpathSync(tmpdir()), `lisping-test-${randomBytes(4).toString('hex')}`, 'work');
}

function populate(sandbox: Sandbox, files: Files, { checksTypes = false }: SandboxOptions): void {
  mkdirSync(sandbox.path, { mode: 0o700, recursive: true });
  if (!checksTypes) installLenientCompiler(dirname(sandbox.path));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(sandbox.file(name)), { recursive: true });
    writeFileSync(sandbox.file(name), content);
  }
}

function sandboxAt(path: string): Sandbox {
  const lispingWithEnv: Sandbox['lispingWithEnv'] = (environment, ...args) =>
    runInWarmProcess(path, { ...process.env, ...UNSET, ...environment }, args);
  const startWithEnv: Sandbox['startWithEnv'] = (environment, ...args) => {
    const env = { ...process.env, ...UNSET, ...environment };
    const child = spawn(process.execPath, [BIN, ...args], { cwd: path, env });
    return { process: child, result: collectResult(child) };
  };
  return {
    path,
    listFiles: () => readdirSync(path, { recursive: true }).map(String).sort(compare),
    readDirectory: (name) =>
      Object.fromEntries(
        readdirSync(join(path, name), { recursive: true, encoding: 'utf8' })
          .filter((file) => statSync(join(path, name, file)).isFile())
          .sort(compare)
          .map((file) => [file, readFileSync(join(path, name, file), 'latin1')]),
      ),
    file: (name) => join(path, name),
    lisping: (...args) => lispingWithEnv({}, ...args),
    lispingWithEnv,
    start: (...args) => startWithEnv({}, ...args),
    startWithEnv,
    remove: () => rmSync(dirname(path), { recursive: true, force: true }),
  };
}

function collectResult(child: ReturnType<typeof spawn>): Promise<ProcessResult> {
  let stdout = '';
  let stderr = '';
  child.stdout?.on('data', (chunk: Buffer) => void (stdout += chunk.toString()));
  child.stderr?.on('data', (chunk: Buffer) => void (stderr += chunk.toString()));
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (code, signal) => resolve({ code, signal, stdout, stderr }));
  });
}

/** Parses stdout, and throws unless it is exactly one JSON object. */
export function parseJson({ stdout }: ProcessResult): Record<string, unknown> {
  const json: unknown = JSON.parse(stdout);
  if (typeof json !== 'object' || json === null || Array.isArray(json)) {
    throw new Error(`Expected one JSON object, got: ${stdout}`);
  }
  return { ...json };
}

function compare(a: string, b: string): number {
  return a < b ? -1 : 1;
}
