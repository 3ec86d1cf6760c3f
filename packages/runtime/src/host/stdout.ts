// Makes writes to stdout complete or fail. If stdout is a file, Node makes one system call for each
// write, and ignores how many bytes it took. So a disk that fills during the last write would cut
// the output short without an error.
import { fstatSync, writeFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

const STDOUT = 1;

/**
 * Makes `process.stdout` continue after a short write, so that a full disk gives an error. Pipes
 * and terminals already do so. It may be called again.
 */
export function completeShortWrites(): void {
  // A worker's stdout sends its data to the main thread.
  if (isMainThread && fstatSync(STDOUT).isFile()) process.stdout._write = writeAll;
}

function writeAll(chunk: Uint8Array, _encoding: string, done: (error?: Error) => void): void {
  try {
    writeFileSync(STDOUT, chunk);
  } catch (error) {
    return done(error as Error);
  }
  done();
}

/** Resolves once the whole chunk is written, or else to the error, which the caller must report. */
export function writeToStdout(chunk: Uint8Array): Promise<Error | null> {
  completeShortWrites();
  return new Promise((resolve) => {
    process.stdout.write(chunk, (error) => {
      // The stream emits the error next, which would end a process that has no listener.
      if (error) process.stdout.once('error', () => undefined);
      resolve(error ?? null);
    });
  });
}
