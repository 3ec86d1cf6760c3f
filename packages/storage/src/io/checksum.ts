// Identifies the content of a file, for a comparison with a file that may be gone by then.
import { createHash } from 'node:crypto';
import type { Checksum, FileRef, FileSystem } from './file-system.ts';

/** Returns the store's own checksum of a file, or else a hash of its content. */
export async function checksumOf(files: FileSystem, file: FileRef): Promise<Checksum> {
  if (files.checksum !== undefined) return await files.checksum(file);
  return await hashContent(files.read(file, { start: 0, length: file.size }));
}

export async function hashContent(chunks: AsyncIterable<Uint8Array>): Promise<Checksum> {
  const hash = createHash('sha256');
  for await (const chunk of chunks) hash.update(chunk);
  return { kind: 'sha256', value: hash.digest('hex') };
}
