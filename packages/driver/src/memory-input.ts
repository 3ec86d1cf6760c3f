// The option `input` of `run()`, `check()` and `simulate()`: paths, or files and rows in memory.
import { createRowFile } from '@lisping/formats';
import type { InputArgument, InputSource } from './input-request.ts';

/** An input file that exists only in memory. The job parses it with its input format. */
export type InMemoryFile = {
  /** The path that the job and the results see. [default: `input-1`, `input-2`, ...] */
  readonly name?: string | undefined;
} & (
  | {
      /** One record per line, after the header if the format has one. Objects are written as JSON. */
      readonly lines: readonly (string | object)[];
    }
  | {
      /** The bytes of the file. A string is stored as UTF-8. */
      readonly content: string | Uint8Array;
    }
);

/**
 * The data of one input. A string is always a path: a file, directory, glob or comma-separated list, which may be
 * local, in HDFS or in S3. An array of objects holds parsed rows, which are checked against the input's schema.
 */
type InputData = string | InMemoryFile | readonly (string | InMemoryFile)[] | readonly object[];

/**
 * The data of a job's input. For a program with named inputs, an object that maps each name to its data.
 *
 * @example
 * { orders: [{ id: 1, total: decimal('9.50') }], log: { lines: ['a b', 'c'] }, users: 'users.csv' }
 */
export type Input = InputData | Readonly<Record<string, InputData>>;

/** Returns true if `value` has either `lines` or `content`, an optional `name`, and no other property. */
export function isInMemoryFile(value: unknown): value is InMemoryFile {
  if (typeof value !== 'object' || value === null) return false;
  const { name = '', lines, content, ...others }: Record<string, unknown> = { ...value };
  if (typeof name !== 'string' || Object.keys(others).length > 0) return false;
  if ('lines' in value)
    return !('content' in value) && Array.isArray(lines) && !lines.includes(undefined);
  return typeof content === 'string' || content instanceof Uint8Array;
}

interface InputOptions {
  /** If true, objects in an array may be in-memory files. [default: false, so all objects are rows] */
  readonly listsFiles?: boolean;
  /** The names of the program's inputs, if known. They disambiguate an input that is called `lines` or `content`. */
  readonly names?: readonly string[];
}

/**
 * Converts the option `input` to the driver's input arguments.
 *
 * @throws `LISPING_E_RECORD` for a row that cannot be encoded.
 */
export function inputsOf(
  input: Input | undefined,
  { listsFiles = false, names = [] }: InputOptions = {},
): InputArgument[] {
  let count = 0;
  const toSource = (file: string | InMemoryFile): InputSource => {
    count++;
    if (typeof file === 'string') return file;
    const content = 'lines' in file ? file.lines.map(toLine).join('') : file.content;
    const bytes = typeof content === 'string' ? new TextEncoder().encode(content) : content;
    return { path: file.name ?? `input-${count}`, bytes };
  };
  const sourcesOf = (name: string, data: InputData): InputSource[] => {
    if (!isList(data)) return [toSource(data)];
    const files = data.filter(
      (item): item is string | InMemoryFile =>
        typeof item === 'string' || (listsFiles && isInMemoryFile(item)),
    );
    const hasRows = data.length === 0 || files.length < data.length;
    return hasRows ? [createRowFile(name, data)] : files.map(toSource);
  };
  if (input === undefined || (isList(input) && input.length === 0)) return [];
  if (isUnnamed(input, names)) {
    const sources = sourcesOf('input', input);
    const mayBePath =
      isInMemoryFile(input) &&
      'content' in input &&
      typeof input.content === 'string' &&
      !input.name;
    return mayBePath
      ? sources.map((source) => ({ name: '', source, ambiguousWith: 'content' }))
      : sources;
  }
  return Object.entries(input).flatMap(([name, data]) =>
    sourcesOf(name, data).map((source) => ({ name, source })),
  );
}

function isList(input: Input): input is Extract<InputData, readonly unknown[]> {
  return Array.isArray(input);
}

function isUnnamed(input: Input, names: readonly string[]): input is InputData {
  if (typeof input === 'string' || isList(input)) return true;
  return isInMemoryFile(input) && !Object.keys(input).some((key) => names.includes(key));
}

function toLine(record: string | object): string {
  return `${typeof record === 'string' ? record : JSON.stringify(record)}\n`;
}
