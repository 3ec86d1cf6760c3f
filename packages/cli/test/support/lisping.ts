// Runs the built `lisping` executable as a child process in a temporary directory.
import { spawn, type ChildProcess } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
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

/** The path of the executable. */
export const BIN: string = fileURLToPath(new URL('../../bin/lisping.js', import.meta.url));

/** A finished process's exit status and output. */
export interface ProcessResult {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stdout: string;
  readonly stderr: string;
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
  lisping(...args: readonly string[]): Promise<ProcessResult>;
  /** Like `lisping`, with additional environment variables. */
  lispingWithEnv(
    environment: Readonly<Record<string, string>>,
    ...args: readonly string[]
  ): Promise<ProcessResult>;
  /** Starts the process without waiting for it. */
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

/** Creates a sandbox with these files. Call `remove()` when done. */
export function createSandbox(files: Readonly<Record<string, string | Uint8Array>>): Sandbox {
  const path = realpathSync(mkdtempSync(join(tmpdir(), 'lisping-test-')));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(path, name)), { recursive: true });
    writeFileSync(join(path, name), content);
  }
  const startWithEnv = (
    environment: Readonly<Record<string, string>>,
    args: readonly string[],
  ): ReturnType<Sandbox['start']> => {
    const none = { NO_COLOR: undefined, FORCE_COLOR: undefined, LISPING_DEBUG: undefined };
    const env = { ...process.env, ...none, ...environment };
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
    lisping: async (...args) => await startWithEnv({}, args).result,
    lispingWithEnv: async (environment, ...args) => await startWithEnv(environment, args).result,
    start: (...args) => startWithEnv({}, args),
    startWithEnv: (environment, ...args) => startWithEnv(environment, args),
    remove: () => rmSync(path, { recursive: true, force: true }),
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
