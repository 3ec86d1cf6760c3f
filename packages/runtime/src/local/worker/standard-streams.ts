// Keeps a job away from the process's stdin and stdout, which carry data under `--input -`,
// `--output -` and `--json`. Threads share their descriptors, and Node cannot duplicate one, so
// this changes the arguments of the calls that take one. Streaming's child reopens its pipes
// instead.
import childProcess from 'node:child_process';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { intercept } from '@lisping/runtime/host';

const STDOUT = new Set<unknown>([1, '/dev/stdout', '/dev/fd/1', '/proc/self/fd/1']);
const STDERR = 2;

/** Sends this thread's writes to descriptor 1 to stderr, and gives its child processes no stdin. */
export function isolateStandardStreams(): void {
  for (const name of ['write', 'writev', 'writeFile', 'appendFile', 'open']) {
    const redirect = (args: unknown[]): void => {
      if (STDOUT.has(args[0])) args[0] = name === 'open' ? '/dev/stderr' : STDERR;
    };
    intercept(fs, name, redirect);
    intercept(fs, `${name}Sync`, redirect);
  }
  for (const name of ['spawnSync', 'execSync', 'execFileSync'])
    intercept(childProcess, name, redirectChild);
  intercept(childProcess.ChildProcess.prototype, 'spawn', redirectChild); // all asynchronous ones
  syncBuiltinESMExports();
}

/**
 * Passes what this thread writes to `process.stdout` to `print`. With Node's option `stdout: true`
 * instead, a thread would keep its process alive even after `unref()`.
 */
export function redirectStdout(print: (bytes: Uint8Array) => void): void {
  process.stdout._writev = (
    chunks: { chunk: string | Uint8Array; encoding: BufferEncoding }[],
    done,
  ) => {
    // A small Buffer is a view of a shared pool, all of which a message would copy.
    for (const { chunk, encoding } of chunks)
      print(new Uint8Array(typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk));
    done();
  };
}

function redirectChild(args: unknown[]): void {
  for (const [at, options] of args.entries()) {
    if (typeof options !== 'object' || options === null || !('stdio' in options)) continue;
    const given = options.stdio === 'inherit' ? [0, 1, STDERR] : options.stdio;
    if (!Array.isArray(given)) continue;
    const stdio = given.map((entry: unknown, index) => {
      const fd = entry === 'inherit' ? index : entry;
      if (fd === 0 || (index === 0 && fd === process.stdin)) return 'ignore';
      // A thread's own streams have no descriptor.
      return fd === 1 || fd === process.stdout || fd === process.stderr ? STDERR : entry;
    });
    args[at] = { ...options, stdio };
  }
}
