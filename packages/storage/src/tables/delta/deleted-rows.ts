// Finds and reads the deletion vector of a data file in a Delta Lake table: a bitmap of the rows
// that count as deleted. The vector is either inline in the log, as Z85 text, or in a file that may
// hold several vectors.
import { requestAll } from '@lisping/storage/io';
import { corruptError } from '../errors.ts';
import { decodeDeletionVector, FRAME_BYTES, unframe } from '../metadata/deletion-vector.ts';
import { readBytes, readFooter, type ReadableFiles } from '../metadata/files.ts';
import type { AddAction, VectorDescriptor } from './actions.ts';
import { logDirectoryOf, resolvePath } from './log.ts';
import { parseRowCount } from './statistics.ts';

/** The digits of Z85 (ZeroMQ RFC 32), which writes four bytes as five characters. */
const Z85 = '0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#';
const UUID_CHARACTERS = 20;
/** The offset of the first vector in a file, after one byte with the version of the format. */
const FIRST_OFFSET = 1;

/**
 * Returns the positions of the deleted rows, in the run-length encoding of `DeletedRowsEncoder`.
 */
export async function readDeletedRows(
  files: ReadableFiles,
  root: string,
  vector: VectorDescriptor,
): Promise<string> {
  const { pathOrInlineDv: text, offset, sizeInBytes, cardinality } = vector;
  const location = locateVector(root, vector);
  if (location === null)
    return decodeDeletionVector(decodeZ85(text, root), cardinality, logDirectoryOf(root));
  const range = { start: offset ?? FIRST_OFFSET, length: sizeInBytes + FRAME_BYTES };
  return decodeDeletionVector(
    unframe(await readBytes(files, location, range), location),
    cardinality,
    location,
  );
}

/** Returns the location of the file that holds a vector, or null if the vector is inline. */
export function locateVector(
  root: string,
  { storageType, pathOrInlineDv: text }: VectorDescriptor,
): string | null {
  if (storageType === 'i') return null;
  return storageType === 'p' ? resolvePath(root, text) : locateByUuid(root, text);
}

/**
 * Returns the location of a vector's file. `text` is an optional subdirectory, followed by a UUID
 * in Z85.
 */
function locateByUuid(root: string, text: string): string {
  const hex = decodeZ85(text.slice(-UUID_CHARACTERS), root).toString('hex');
  const uuid = hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  const directory = text.slice(0, -UUID_CHARACTERS);
  return `${root}/${directory === '' ? '' : `${directory}/`}deletion_vector_${uuid}.bin`;
}

function decodeZ85(text: string, root: string): Buffer {
  const groups = text.match(/.{1,5}/gs) ?? [];
  const bytes = Buffer.alloc(4 * groups.length);
  for (const [at, group] of groups.entries()) {
    const digits = Array.from(group, (character) => Z85.indexOf(character));
    const value = digits.reduce((sum, digit) => sum * Z85.length + digit, 0);
    if (digits.length !== 5 || digits.includes(-1) || value >= 2 ** 32)
      throw corruptError(logDirectoryOf(root), 'a deletion vector is not valid Z85');
    bytes.writeUInt32BE(value, 4 * at);
  }
  return bytes;
}

/**
 * Gives each file with a deletion vector the row count that it must have ("Writer Requirement for
 * Deletion Vectors" in PROTOCOL.md). The count is missing if the action comes from a checkpoint
 * that has statistics only as structs, which Lisping does not read.
 */
export function withRowCounts(
  files: ReadableFiles,
  root: string,
  adds: readonly AddAction[],
): Promise<AddAction[]> {
  return requestAll(adds, async (add) => {
    if (!add.deletionVector || parseRowCount(add.stats ?? '') !== null) return add;
    const { rows } = await readFooter(files, resolvePath(root, add.path));
    return { ...add, stats: JSON.stringify({ numRecords: rows, tightBounds: false }) };
  });
}
