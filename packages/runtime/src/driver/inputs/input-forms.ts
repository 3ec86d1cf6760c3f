// The forms that the option `input` may have. The command line's table of options imports this
// module at its start, so it imports nothing.

/** An input file that exists only in memory. The job parses it with its input format. */
export type InMemoryFile = {
  /** The path that the job and the results see. [default: `input-1`, `input-2`, ...] */
  readonly name?: string | undefined;
} & (
  | {
      /**
       * One record per line, after the header if the format has one. Objects are written as JSON.
       */
      readonly lines: readonly (string | object)[];
    }
  | {
      /** The bytes of the file. A string is stored as UTF-8. */
      readonly content: string | Uint8Array;
    }
);

/** Several files of one input, each in memory or at a path. */
export interface FileList {
  readonly files: readonly (string | InMemoryFile)[];
}

/**
 * The data of one input. A string is always a path: a file, directory, glob or comma-separated
 * list, which may be local, in HDFS or in S3. An array of objects always holds parsed rows, which
 * are checked against the input's schema.
 */
export type InputData = string | InMemoryFile | FileList | readonly string[] | readonly object[];

/**
 * The data of a job's input. For a program with named inputs, an object that maps each name to its
 * data.
 *
 * @example
 * const input: Input = {
 *   orders: [{ id: 1, total: decimal('9.50') }],
 *   log: { lines: ['a b'] },
 *   users: 'users.csv',
 * };
 */
export type Input = InputData | Readonly<Record<string, InputData>>;

/**
 * Rows, as from a generator or a database cursor, or the chunks of one file, as from a readable
 * stream. It is read once.
 */
export type InputStream = Iterable<object> | AsyncIterable<object>;

/** The input of `run()`, which may also stream its data. */
export type RunInput =
  Input | (InputStream & object) | Readonly<Record<string, InputData | InputStream>>;

/** Returns true for an iterable that is neither a string, an array nor bytes. */
export function isInputStream(value: unknown): value is InputStream {
  if (typeof value !== 'object' || value === null) return false;
  if (Array.isArray(value) || ArrayBuffer.isView(value)) return false;
  return Symbol.asyncIterator in value || Symbol.iterator in value;
}

/**
 * Returns true if `value` has either `lines` or `content`, an optional `name`, and no other
 * property.
 */
export function isInMemoryFile(value: unknown): value is InMemoryFile {
  if (typeof value !== 'object' || value === null) return false;
  const { name = '', lines, content, ...others }: Record<string, unknown> = { ...value };
  if (typeof name !== 'string' || Object.keys(others).length > 0) return false;
  if ('lines' in value)
    return !('content' in value) && Array.isArray(lines) && !lines.includes(undefined);
  return typeof content === 'string' || content instanceof Uint8Array;
}

/**
 * Returns true if the only property of `value` is `files`, which lists paths and files in memory.
 */
export function isFileList(value: unknown): value is FileList {
  if (typeof value !== 'object' || value === null) return false;
  const { files, ...others }: Record<string, unknown> = { ...value };
  if (!Array.isArray(files) || Object.keys(others).length > 0) return false;
  return (
    files.length > 0 && files.every((file) => typeof file === 'string' || isInMemoryFile(file))
  );
}
