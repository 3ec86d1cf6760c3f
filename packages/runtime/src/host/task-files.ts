// The local files of lines that the operators of a dataset read and write within a task.
import { randomUUID } from 'node:crypto';
import { closeSync, fstatSync, openSync, readSync, unlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { assert, type Context, type SpillFile } from '@lisping/core';
import { withTemporaryErrors, withWriteErrors } from '@lisping/storage/io/errors';
import { allowSideEffects } from './side-effects.ts';

const CHUNK_BYTES = 64 * 1024;
const BLOCK_BYTES = 1024 * 1024;
const LF = 0x0a;

/** Yields a file in blocks of whole lines, each of about 1 MiB unless a line is longer. */
export function* readBlocks(path: string): Generator<Uint8Array> {
  const fd = openSync(path, 'r');
  try {
    const { size } = fstatSync(fd);
    let blockBytes = BLOCK_BYTES;
    for (let position = 0; position < size;) {
      const buffer = Buffer.allocUnsafeSlow(Math.min(blockBytes, size - position));
      const length = readSync(fd, buffer, { position });
      assert(length > 0, 'a side file does not shrink while a task reads it');
      const isLast = position + length === size;
      const end = isLast ? length : buffer.lastIndexOf(LF, length - 1) + 1;
      blockBytes = end === 0 ? 2 * blockBytes : BLOCK_BYTES; // a line may be longer than a block
      if (end > 0) yield new Uint8Array(buffer.buffer, 0, end);
      position += end;
    }
  } finally {
    closeSync(fd);
  }
}

/**
 * Creates a temporary file for lines that do not fit in memory. The file has no name once it is
 * open, so a task that is killed leaves nothing behind.
 */
export function createSpillFile({ scratchDirectory }: Context): SpillFile {
  const path = join(scratchDirectory ?? tmpdir(), `lisping-spill-${randomUUID()}`);
  const withErrors = scratchDirectory === undefined ? withTemporaryErrors : withWriteErrors;
  const access = <T>(call: () => T): T => allowSideEffects(() => withErrors(path, call));
  const fd = access(() => openSync(path, 'wx+', 0o600));
  access(() => unlinkSync(path));
  let pending = '';
  const flush = (): void => {
    access(() => writeFileSync(fd, pending));
    pending = '';
  };
  return {
    append(line) {
      pending += `${line}\n`;
      if (pending.length >= CHUNK_BYTES) flush();
    },
    lines() {
      flush();
      return linesOf(fd);
    },
    delete: () => closeSync(fd),
  };
}

function* linesOf(fd: number): Generator<string> {
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  const decoder = new StringDecoder();
  let rest = '';
  for (
    let position = 0, length;
    (length = readSync(fd, buffer, { position })) > 0;
    position += length
  ) {
    const [first, ...others] = decoder.write(buffer.subarray(0, length)).split('\n');
    const lines = [rest + first, ...others];
    rest = lines.pop() ?? '';
    yield* lines;
  }
}
