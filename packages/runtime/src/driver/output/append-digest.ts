// The digest of an append's input, which a table records with the name of the append. It is a
// stored format (docs/reference/stored-formats.md), so no hash in it may change.
//
// A digest is a hash of the parameters, and then one entry for each input that has data:
//
//   PARAMETERS.KINDSIZESCONTENT.KINDSIZESCONTENT
//
// The three hashes of an entry cover the kinds of its checksums, the sizes of its files, and the
// checksums. Paths and times are left out, since they differ after a second download.
//
// An older digest is a number with two digits in base 2^26: a hash of the parameters, and one of
// the sizes of all files that belong to no table.
import { createHash } from 'node:crypto';
import { compareStrings } from '@lisping/core';
import type { Checksum } from '@lisping/storage/io';

/** The lengths of the hashes, in characters of base64url. */
const LENGTHS = { parameters: 6, kinds: 3, sizes: 5, content: 8 } as const;
const BASE = 2 ** 26;

export interface FileContent {
  readonly size: number;
  readonly checksum: Checksum;
}

/** What a digest is computed from. */
export interface AppendSources {
  readonly parameters: readonly (readonly [name: string, value: string])[];
  /** Lists the files of each input or side file that has any. */
  readonly listContents: () => Promise<FileContent[][]>;
  /** Lists the sizes of the files that belong to no table. */
  readonly listSizes: () => Promise<number[]>;
}

export async function computeDigest({ parameters, listContents }: AppendSources): Promise<string> {
  const entries = (await listContents()).map(toEntry);
  const texts = entries.map(({ kinds, sizes, content }) => kinds + sizes + content);
  // The dot also tells a digest without entries from a number.
  return `${hashToText(parameters, LENGTHS.parameters)}.${texts.join('.')}`;
}

/**
 * Returns what differs from the input of the `recorded` digest, or null for a retry. An input that
 * has no data now is not compared, since it may have been archived after the first run.
 */
export async function findDifference(
  recorded: string,
  { parameters, listContents, listSizes }: AppendSources,
): Promise<'parameters' | 'files' | null> {
  if (!recorded.includes('.')) {
    if (Math.floor(Number(recorded) / BASE) !== hashToDigit(parameters)) return 'parameters';
    const sizes = (await listSizes()).sort((a, b) => a - b);
    return sizes.length === 0 || Number(recorded) % BASE === hashToDigit(sizes) ? null : 'files';
  }
  const [ofParameters, ...texts] = recorded.split('.');
  if (ofParameters !== hashToText(parameters, LENGTHS.parameters)) return 'parameters';
  const earlier = texts.map(parseEntry);
  const entries = (await listContents()).map(toEntry);
  return entries.every((entry) => earlier.some((each) => isSame(entry, each))) ? null : 'files';
}

/** Returns the number of inputs and side files that had data. */
export function countEntries(digest: string): number {
  return digest.split('.').filter(Boolean).length - 1;
}

interface Entry {
  readonly kinds: string;
  readonly sizes: string;
  readonly content: string;
}

/** Only the sizes can be compared if the files have moved to another store, for example. */
function isSame(a: Entry, b: Entry): boolean {
  return a.sizes === b.sizes && (a.kinds !== b.kinds || a.content === b.content);
}

function toEntry(files: readonly FileContent[]): Entry {
  const kinds = [...new Set(files.map(({ checksum }) => checksum.kind))].sort(compareStrings);
  const sizes = files.map(({ size }) => size).sort((a, b) => a - b);
  const values = files.map(({ checksum }) => checksum.value).sort(compareStrings);
  return {
    kinds: hashToText(kinds, LENGTHS.kinds),
    sizes: hashToText(sizes, LENGTHS.sizes),
    content: hashToText(values, LENGTHS.content),
  };
}

function parseEntry(text: string): Entry {
  const contentStart = LENGTHS.kinds + LENGTHS.sizes;
  return {
    kinds: text.slice(0, LENGTHS.kinds),
    sizes: text.slice(LENGTHS.kinds, contentStart),
    content: text.slice(contentStart),
  };
}

function hashJson(value: unknown): Buffer {
  return createHash('sha256').update(JSON.stringify(value)).digest();
}

export function hashToText(value: unknown, length: number): string {
  return hashJson(value).toString('base64url').slice(0, length);
}

function hashToDigit(value: unknown): number {
  return hashJson(value).readUInt32BE() % BASE;
}
