import fs, { mkdtempSync, rmSync, stat, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Readable, Transform, Writable } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { watchCallbacks, watchTask } from './pending-work.ts';

test("a file request that starts while a module is loaded is not the job's", () => {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-pending-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const library = join(directory, 'library.cjs');
  writeFileSync(library, "require('node:fs').stat('.', () => {});");
  const finish = watchTask();
  createRequire(library)(library);
  stat('.', () => {});
  expect(finish()?.message).toBe('The job finished with 1 pending timer or callback');
});

/** Returns a logger that is built like winston's, whose destination announces each message in an immediate. */
function createLogger(): Writable {
  const logger = new PassThrough({ objectMode: true });
  const destination = new Writable({
    objectMode: true,
    write(_message, _encoding, done) {
      setImmediate(() => this.emit('logged'));
      done();
    },
  });
  logger.pipe(destination);
  return logger;
}

const createSlowParser = (): Transform =>
  new Transform({ transform: (chunk, _encoding, done) => void setImmediate(done, null, chunk) });

test.each<[string, boolean, () => unknown]>([
  ['a new logger', false, createLogger],
  ['a logged message', false, () => createLogger().write('a')],
  ['an immediate', true, () => setImmediate(() => {})],
  ['a piped file', true, () => fs.createReadStream(import.meta.filename).pipe(createLogger())],
  ['piped rows', true, () => Readable.from(['a']).pipe(createLogger())],
  ['a parser that has yet to end', true, () => new PassThrough().resume().end()],
  ['a parser that defers its work', true, () => createSlowParser().write('a')],
  [
    'a parser that holds data',
    true,
    () => {
      const parser = new PassThrough();
      parser.write('a');
      parser.resume();
    },
  ],
])('%s is pending work: %s', (_name, isPending, start) => {
  const stop = watchCallbacks('The job file', false);
  start();
  expect(stop().length > 0).toBe(isPending);
});
