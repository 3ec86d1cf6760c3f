// The input of a pass whose mappers read their splits themselves. It has one line per map task, and
// Hadoop gives each task one line.
import type { TaskSlices } from '@lisping/core';
import type { FileRef } from '@lisping/io';
import type { ByteStream } from './standard-input.ts';

export interface ManifestLine {
  /** The task's number in the plan. The `hadoop` command may number its tasks differently. */
  readonly task: number;
  readonly slices: TaskSlices<FileRef>;
}

/** Returns the content of a manifest, and the offset of each line. */
export function encodeManifest(lines: readonly ManifestLine[]): {
  bytes: Buffer;
  offsets: number[];
} {
  const encoded = lines.map((line) => Buffer.from(`${JSON.stringify(line)}\n`));
  let end = 0;
  const offsets = encoded.map(({ length }) => (end += length) - length);
  return { bytes: Buffer.concat(encoded), offsets };
}

/** Reads all of a mapper's standard input, which is `offset TAB line LF`. */
export function readManifestLine(input: ByteStream): ManifestLine {
  const chunks: Uint8Array[] = [];
  for (let chunk = input.next(); chunk !== null; chunk = input.next()) chunks.push(chunk.slice());
  const text = Buffer.concat(chunks).toString();
  return JSON.parse(text.slice(text.indexOf('\t') + 1)) as ManifestLine; // written by encodeManifest
}
