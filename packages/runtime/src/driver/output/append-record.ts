// What a table records with the name of an append. It is a stored format
// (docs/reference/stored-formats.md): the digest of the input, and then named fields.
//
//   INPUT.~rows=HASH~command=HASH~time=1772366400000
//
// Earlier releases have recorded only INPUT. A field that is unknown is ignored.
import type { TableVersions } from '../inputs/table-inputs.ts';
import { hashToText } from './append-digest.ts';

const FIELDS_START = '.~';
/** In characters of base64url. */
const PATH_HASH_LENGTH = 6;

export interface AppendRecord {
  /** The digest of the parameters and the input files. See `append-digest.ts`. */
  readonly input: string;
  /** The digest of the rows that were added. */
  readonly rows?: string | undefined;
  /** A hash that is equal for a repetition of the command. Absent if no such hash can be stored. */
  readonly command?: string | undefined;
  /** The start of the run in milliseconds since 1970, if the job file may have read it. */
  readonly time?: string | undefined;
  /** The version that was read of each other lake table, as `HASH_OF_PATH:VERSION;...`. */
  readonly versions?: string | undefined;
}

export function formatVersions(versions: TableVersions): string | undefined {
  const texts = Object.entries(versions).map(([path, version]) => prefixOf(path) + version);
  return texts.length === 0 ? undefined : texts.join(';');
}

/** Returns the recorded version of each path in `current` that now selects another one. */
export function findMovedVersions(record: AppendRecord, current: TableVersions): TableVersions {
  const texts = record.versions?.split(';') ?? [];
  const moved = Object.entries(current).flatMap(([path, version]) => {
    const prefix = prefixOf(path);
    const recorded = texts.find((text) => text.startsWith(prefix))?.slice(prefix.length);
    return recorded === undefined || recorded === version ? [] : [[path, recorded] as const];
  });
  return Object.fromEntries(moved);
}

function prefixOf(path: string): string {
  return `${hashToText(path, PATH_HASH_LENGTH)}:`;
}

export function formatRecord({ input, ...fields }: AppendRecord): string {
  const texts = Object.entries(fields).flatMap(([name, value]) =>
    value === undefined ? [] : `${name}=${value}`,
  );
  return input + FIELDS_START + texts.join('~');
}

export function parseRecord(text: string): AppendRecord {
  const [input = '', rest] = text.split(FIELDS_START);
  const fields = new URLSearchParams(rest?.replaceAll('~', '&'));
  return { ...Object.fromEntries(fields), input };
}
