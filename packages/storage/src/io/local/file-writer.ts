// Writes a file through a buffer, and converts the errors.
import { closeSync, fsyncSync, openSync, writeSync } from 'node:fs';
import { errorCode } from '@lisping/core';
import { withWriteErrors } from '../errors.ts';
import type { Content } from '../file-system.ts';

export interface FileWriter {
  readonly write: (chunk: Uint8Array) => void;
  /** Flushes and closes the file. `sync` also forces it to the disk. */
  finish(options?: { readonly sync: boolean }): void;
  /** Closes the file without flushing, unless it is already closed. */
  close(): void;
}

const BUFFER_BYTES = 256 * 1024;
/** A chunk of this size is written at once, which is cheaper than copying it. */
const DIRECT_BYTES = 64 * 1024;

/** Creates or truncates the file at `path`. Errors show `displayPath`. */
export function createFileWriter(path: string, displayPath: string): FileWriter {
  const fd = withWriteErrors(displayPath, () => openSync(path, 'w'));
  let isOpen = true;
  const close = (): void => {
    if (!isOpen) return;
    isOpen = false;
    withWriteErrors(displayPath, () => closeSync(fd));
  };
  const buffered = bufferWrites((bytes) => writeFully(fd, bytes, displayPath));
  return {
    write: buffered.write,
    finish(options) {
      buffered.finish();
      if (options?.sync === true) withWriteErrors(displayPath, () => fsyncSync(fd));
      close();
    },
    close,
  };
}

/** Writes a whole file, and syncs it. */
export async function writeContent(
  path: string,
  displayPath: string,
  content: Content,
): Promise<void> {
  const file = createFileWriter(path, displayPath);
  try {
    for await (const chunk of content()) file.write(chunk);
    file.finish({ sync: true });
  } finally {
    file.close();
  }
}

/**
 * Makes the changes to a directory's entries durable. Tolerates a missing or write-only directory,
 * and a file system that cannot sync directories.
 */
export function syncDirectory(path: string): void {
  try {
    const fd = openSync(path, 'r');
    try {
      fsyncSync(fd);
    } finally {
      closeSync(fd);
    }
  } catch (error) {
    if (!['ENOENT', 'EACCES', 'EPERM', 'EINVAL'].includes(errorCode(error))) throw error;
  }
}

/** Returns a writer that collects small chunks. `write` must not keep its argument. */
export function bufferWrites(write: (bytes: Uint8Array) => void): FileWriter {
  const buffer = Buffer.allocUnsafe(BUFFER_BYTES);
  let used = 0;
  const flush = (): void => {
    if (used > 0) write(buffer.subarray(0, used));
    used = 0;
  };
  return {
    write(chunk) {
      if (used + chunk.length > BUFFER_BYTES || chunk.length >= DIRECT_BYTES) flush();
      if (chunk.length >= DIRECT_BYTES) return write(chunk);
      buffer.set(chunk, used);
      used += chunk.length;
    },
    finish: flush,
    close: () => undefined,
  };
}

/** Writes all of `bytes`, continuing after short writes. `path` is for error messages. */
export function writeFully(fd: number, bytes: Uint8Array, path: string): void {
  withWriteErrors(path, () => {
    let done = 0;
    while (done < bytes.length) done += writeSync(fd, bytes, done, bytes.length - done);
  });
}
