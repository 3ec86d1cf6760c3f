// Makes `fs.write` to stdout and stderr complete at once. A logger such as pino prints with it,
// which would count as pending work.
import fs from 'node:fs';
import { errorCode } from '@lisping/core';
import { replaceCalls, sharePatch } from './intercept.ts';

const FULL_PIPE_WAIT_MS = 1;

/**
 * Patches `fs.write`, and returns a function that undoes this. Runs in one thread may overlap, so
 * they share the patch.
 */
export const printSynchronously: () => () => void = sharePatch(() => [
  replaceCalls(fs, 'write', (write, self, args): void => {
    const done = args.at(-1);
    if ((args[0] !== 1 && args[0] !== 2) || typeof done !== 'function')
      return void Reflect.apply(write, self, args);
    try {
      process.nextTick(done, null, writeBlocking(args.slice(0, -1)), args[1]);
    } catch (error) {
      process.nextTick(done, error);
    }
  }),
]);

/**
 * Calls `fs.writeSync`, and waits while the pipe is full. A logger would retry with a timer, which
 * is pending work too.
 */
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
