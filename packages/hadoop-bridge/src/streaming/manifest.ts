// The manifest: a file that Hadoop gets as its input when it cannot read the real input as lines,
// as with Parquet. It has one line of JSON per map task, with the files and byte ranges of that
// task's split. Hadoop gives each mapper one line, and the mapper reads those ranges itself.
import {
  BasePacker,
  unpackBase,
  type PackedBase,
  type TaskSlices,
  type WithBase,
} from '@lisping/core';
import type { FileRef } from '@lisping/storage/io';
import type { ByteStream } from './standard-input.ts';

export interface ManifestLine {
  /** The task's number in the plan. The `hadoop` command may number its tasks differently. */
  readonly task: number;
  readonly slices: TaskSlices<FileRef>;
}

/**
 * A line as it is stored. Each file of a lake table carries the table's columns, so those are moved
 * to `tables`, and stored only once.
 */
interface PackedLine {
  readonly task: number;
  readonly slices: TaskSlices<WithBase<FileRef, PackedBase>>;
  readonly tables: BasePacker['tables'];
}

function packLine({ task, slices }: ManifestLine): PackedLine {
  const packer = new BasePacker();
  return { task, slices: mapFiles(slices, (file) => packer.pack(file)), tables: packer.tables };
}

function mapFiles<A, B>([first, ...rest]: TaskSlices<A>, convert: (file: A) => B): TaskSlices<B> {
  const convertSlice = (slice: typeof first) => ({ ...slice, file: convert(slice.file) });
  return [convertSlice(first), ...rest.map(convertSlice)];
}

/** Returns the content of a manifest, and the offset of each line. */
export function encodeManifest(lines: readonly ManifestLine[]): {
  bytes: Buffer;
  offsets: number[];
} {
  const encoded = lines.map((line) => Buffer.from(`${JSON.stringify(packLine(line))}\n`));
  let end = 0;
  const offsets = encoded.map(({ length }) => (end += length) - length);
  return { bytes: Buffer.concat(encoded), offsets };
}

/** Reads all of a mapper's standard input, which is `offset TAB line LF`. */
export function readManifestLine(input: ByteStream): ManifestLine {
  const chunks: Uint8Array[] = [];
  for (let chunk = input.next(); chunk !== null; chunk = input.next()) chunks.push(chunk.slice());
  const text = Buffer.concat(chunks).toString();
  // Written by encodeManifest.
  const { task, slices, tables } = JSON.parse(text.slice(text.indexOf('\t') + 1)) as PackedLine;
  return { task, slices: mapFiles(slices, (file) => unpackBase(file, tables)) };
}
