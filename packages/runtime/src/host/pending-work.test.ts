import fs, { mkdtempSync, rmSync, stat, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Readable, Transform, Writable } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { watchCallbacks, watchPendingWork, watchTask } from './pending-work.ts';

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

test.each<[string, (path: string) => Promise<unknown>]>([
  ['readFile', (path) => fs.promises.readFile(path)],
  ['appendFile', (path) => fs.promises.appendFile(path, 'a')],
  ['stat', (path) => fs.promises.stat(path)],
])('a call of %s is pending until it has finished', async (_, start) => {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-pending-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'file');
  writeFileSync(path, 'a');
  const finishEarly = watchPendingWork();
  const finishLate = watchPendingWork();
  const work = start(path);
  expect(finishEarly()?.code).toBe('LISPING_E_ASYNC');
  await work;
  expect(finishLate()).toBeNull();
});

/** A destination like winston's, which announces each message in an immediate. */
class Transport extends Writable {
  log(): void {
    setImmediate(() => this.emit('logged'));
  }

  override _write(_message: unknown, _encoding: string, done: () => void): void {
    this.log();
    done();
  }
}

function createLogger(): Writable {
  const logger = new PassThrough({ objectMode: true });
  logger.pipe(new Transport({ objectMode: true }));
  return logger;
}

const createSlowStore = (): Writable =>
  new Writable({ write: (_chunk, _encoding, done) => void setImmediate(done) });

const createSlowParser = (): Transform =>
  new Transform({ transform: (chunk, _encoding, done) => void setImmediate(done, null, chunk) });

test.each<[string, boolean, () => unknown]>([
  ['a new logger', false, createLogger],
  ['a logged message', false, () => createLogger().write('a')],
  ['an immediate', true, () => setImmediate(() => {})],
  ['a piped file', true, () => fs.createReadStream(import.meta.filename).pipe(createLogger())],
  ['piped rows', true, () => Readable.from(['a']).pipe(createLogger())],
  ['a parser that has yet to end', true, () => new PassThrough().resume().end()],
  ['a destination that defers its work', true, () => createSlowStore().write('a')],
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
