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

/** A finished part without a checksum. */
export type UnhashedPart = Omit<Part, 'sha256'>;

export interface PartFile<Result = Part> {
  write(chunk: Uint8Array): void;
  /** Flushes, syncs and closes the file. `records` is copied to the result. */
  finish(records: number): Result;
  /** Closes the file without flushing, unless it has been finished. */
  abandon(): void;
}

/** Writes the part called `name` to `file`. */
export function createPart(name: string, file: FileWriter): PartFile {
  const part = createUnhashedPart(name, file);
  const hash = createHash('sha256');
  return {
    write(chunk) {
      hash.update(chunk);
      part.write(chunk);
    },
    finish: (records) => ({ ...part.finish(records), sha256: hash.digest('hex') }),
    abandon: () => part.abandon(),
  };
}

/** Like `createPart`, but computes no checksum. */
export function createUnhashedPart(name: string, file: FileWriter): PartFile<UnhashedPart> {
  let bytes = 0;
  return {
    write(chunk) {
      bytes += chunk.length;
      file.write(chunk);
    },
    finish(records) {
      file.finish({ sync: true });
      return { name, bytes, records };
    },
    abandon: () => file.close(),
  };
}
