// Makes `fs.write` to stdout and stderr complete at once. A logger such as pino prints with it, which would count as
// pending work.
import fs from 'node:fs';
import { errorCode } from '@lisping/core';
import { replaceCalls } from './intercept.ts';
import { syncImports } from './sync-imports.ts';

const FULL_PIPE_WAIT_MS = 1;

let users = 0;
let restore = (): void => {};

/** Patches `fs.write`, and returns a function that undoes this. Runs in one thread may overlap, so they share the patch. */
export function printSynchronously(): () => void {
  if (users++ === 0) {
    restore = replaceCalls(fs, 'write', (write, self, args): void => {
      const done = args.at(-1);
      if ((args[0] !== 1 && args[0] !== 2) || typeof done !== 'function')
        return void Reflect.apply(write, self, args);
      try {
        process.nextTick(done, null, writeBlocking(args.slice(0, -1)), args[1]);
      } catch (error) {
        process.nextTick(done, error);
      }
    });
    syncImports();
  }
  return () => {
    if (--users > 0) return;
    restore();
    syncImports();
  };
}

/** Calls `fs.writeSync`, and waits while the pipe is full. A logger would retry with a timer, which is pending work too. */
function writeBlocking(args: readonly unknown[]): unknown {
  for (;;) {
    try {
      return Reflect.apply(fs.writeSync, fs, args);
    } catch (error) {
      if (errorCode(error) !== 'EAGAIN') throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, FULL_PIPE_WAIT_MS);
    }
  }
}
