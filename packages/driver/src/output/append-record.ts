// What a table records with the name of an append. It is a stored format
// (docs/reference/stored-formats.md): the digest of the input, and then named fields.
//
//   INPUT.~rows=HASH~command=HASH~time=1772366400000
//
// Earlier releases have recorded only INPUT. A field that is unknown is ignored.

const FIELDS_START = '.~';

export interface AppendRecord {
  /** The digest of the parameters and the input files. See `append-digest.ts`. */
  readonly input: string;
  /** The digest of the rows that were added. */
  readonly rows?: string | undefined;
  /** A hash that is equal for a repetition of the command. Absent if no such hash can be stored. */
  readonly command?: string | undefined;
  /** The start of the run in milliseconds since 1970, if the job file may have read it. */
  readonly time?: string | undefined;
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
