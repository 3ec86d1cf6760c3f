// The format of the files in both stores, which lets the primary verify any range that it serves:
//
//   the content
//   the CRC-32 of each block of the content, 4 bytes each
//   the length of the content, 16 decimal digits
//
// The checksums are computed from the bytes as they arrive. They are in the same file, so one
// rename commits both.
import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { crc32 } from 'node:zlib';
import { errorCode, type LispingError } from '@lisping/core';

const BLOCK_BYTES = 256 * 1024;
const CHECKSUM_BYTES = 4;
const FOOTER_BYTES = 16;

/** A range of the content of a stored file. */
export interface Extent {
  readonly path: string;
  /** The length of the file's whole content. */
  readonly contentBytes: number;
  readonly start: number;
  readonly length: number;
  /** Tells the store that the file is corrupt, and returns the error for the reader. */
  readonly onCorrupt: () => LispingError;
}

/** Yields `content`, followed by its checksums and its length. */
export async function* withChecksums(
  content: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const checksums: number[] = [];
  let length = 0;
  for await (const chunk of content) {
    for (let rest = chunk; rest.length > 0;) {
      const block = Math.floor(length / BLOCK_BYTES);
      const piece = rest.subarray(0, BLOCK_BYTES - (length % BLOCK_BYTES));
      checksums[block] = crc32(piece, checksums[block] ?? 0);
      length += piece.length;
      rest = rest.subarray(piece.length);
    }
    yield chunk;
  }
  const table = Buffer.alloc(checksums.length * CHECKSUM_BYTES);
  checksums.forEach((checksum, block) => table.writeUInt32BE(checksum, block * CHECKSUM_BYTES));
  yield table;
  yield Buffer.from(String(length).padStart(FOOTER_BYTES, '0'));
}

/** Returns the length of a file's content, or null if the file was truncated or extended. */
export function contentBytesOf(path: string): number | null {
  const fd = openSync(path, 'r');
  try {
    const end = fstatSync(fd).size - FOOTER_BYTES;
    if (end < 0) return null;
    const footer = Buffer.alloc(FOOTER_BYTES);
    readSync(fd, footer, { position: end });
    const length = /^\d+$/.test(footer.toString()) ? Number(footer.toString()) : NaN;
    return length + Math.ceil(length / BLOCK_BYTES) * CHECKSUM_BYTES === end ? length : null;
  } finally {
    closeSync(fd);
  }
}

/** Yields the bytes of `extent`. It verifies each block before it yields any byte of it. */
export async function* readVerified(extent: Extent): AsyncGenerator<Buffer, void, undefined> {
  const { path, contentBytes, start, length } = extent;
  await using file = await open(path, 'r');
  const read = async (position: number, bytes: number): Promise<Buffer | null> => {
    try {
      const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(bytes), { position });
      return bytesRead === bytes ? buffer : null;
    } catch (error) {
      if (errorCode(error) === 'EIO') return null;
      throw error;
    }
  };
  for (let offset = start; offset < start + length;) {
    const block = Math.floor(offset / BLOCK_BYTES);
    const first = block * BLOCK_BYTES;
    const [data, checksum] = await Promise.all([
      read(first, Math.min(BLOCK_BYTES, contentBytes - first)),
      read(contentBytes + block * CHECKSUM_BYTES, CHECKSUM_BYTES),
    ]);
    if (data === null || crc32(data) !== checksum?.readUInt32BE()) {
      // An upload may have replaced the file since it was opened, and that copy is not at fault.
      const current = statSync(path, { throwIfNoEntry: false });
      const isReplaced = current !== undefined && current.ino !== fstatSync(file.fd).ino;
      if (!isReplaced) throw extent.onCorrupt();
      return yield* readVerified({ ...extent, start: offset, length: start + length - offset });
    }
    yield data.subarray(offset - first, start + length - first);
    offset = first + data.length;
  }
}
