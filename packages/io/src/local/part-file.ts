// Writes one part of the output. It buffers and hashes the data, and syncs the file when done.
import { createHash } from 'node:crypto';
import type { FileWriter } from './file-writer.ts';

/** A finished part, as printed by `--json`. */
export interface Part {
  /** The path within the output, such as `part-00000`. */
  readonly name: string;
  /** The size of the file. For a compressed part, its compressed size. */
  readonly bytes: number;
  /** The number of output records. */
  readonly records: number;
  /** The SHA-256 of the file, in hexadecimal. */
  readonly sha256: string;
}

export interface PartFile {
  write(chunk: Uint8Array): void;
  /** Flushes, syncs and closes the file. `records` is copied to the result. */
  finish(records: number): Part;
  /** Closes the file without flushing, unless it has been finished. */
  abandon(): void;
}

/** Writes the part called `name` to `file`. */
export function createPart(name: string, file: FileWriter): PartFile {
  const hash = createHash('sha256');
  let bytes = 0;
  return {
    write(chunk) {
      hash.update(chunk);
      bytes += chunk.length;
      file.write(chunk);
    },
    finish(records) {
      file.finish({ sync: true });
      return { name, bytes, records, sha256: hash.digest('hex') };
    },
    abandon: () => file.close(),
  };
}
