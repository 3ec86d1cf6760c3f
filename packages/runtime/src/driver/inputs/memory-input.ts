// Converts the option `input` of `run()`, `check()` and `simulate()` to the driver's arguments.
import { isLispingError, isStruct } from '@lisping/core';
import { createRowFile } from '@lisping/core/formats';
import { toInputLocation } from '@lisping/storage/io';
import {
  isFileList,
  isInMemoryFile,
  isInputStream,
  type InMemoryFile,
  type Input,
  type InputData,
  type InputStream,
  type RunInput,
} from './input-forms.ts';
import type { InputArgument, InputSource, NamedReading } from './input-request.ts';

/**
 * Converts the option `input` to the driver's input arguments.
 *
 * @throws `LISPING_E_RECORD` for a row that cannot be encoded.
 */
export function inputsOf(input: Input | undefined): InputArgument[] {
  if (input === undefined || (isList(input) && input.length === 0)) return [];
  if (typeof input === 'string' || isList(input)) return new Encoder().sourcesOf('input', input);
  if (!isInMemoryFile(input) && !isFileList(input)) return encodeByName(input);
  if ('content' in input && typeof input.content !== 'string')
    return new Encoder().sourcesOf('input', input);
  // `{ lines: [...] }` is a file, unless the program has an input called `lines`. The program's
  // inputs are not known yet, so encode both meanings, and let `chooseReading` select one later.
  // The cast is safe: each property is a string or an array.
  const byName = { ...input } as Readonly<Record<string, InputData>>;
  const named = readByName(byName);
  try {
    const [first, ...rest] = new Encoder().sourcesOf('input', input);
    return first === undefined ? [] : [{ name: '', source: first, named }, ...rest];
  } catch (error) {
    if (error instanceof TypeError) return encodeByName(byName); // rows that JSON cannot hold
    throw error;
  }
}

/**
 * Like `inputsOf`, for `check()` and `simulate()`, to which a property test may pass `[]` for no
 * rows. In a run, `[]` could be a list of paths that is empty by mistake, and must not replace an
 * output.
 */
export function testInputsOf(input: Input | undefined): InputArgument[] {
  return Array.isArray(input) && input.length === 0
    ? [createRowFile('input', [])]
    : inputsOf(input);
}

/**
 * Returns the arguments of `run()` apart from its streams, and each stream with the name of its
 * input, if it has one.
 */
export function separateStreams(input: RunInput | undefined): {
  readonly others: InputArgument[];
  readonly streams: { readonly name: string | undefined; readonly stream: InputStream }[];
} {
  if (isInputStream(input)) return { others: [], streams: [{ name: undefined, stream: input }] };
  const entries = isStruct(input) ? Object.entries(input) : [];
  const streams = entries.flatMap(([name, stream]) =>
    isInputStream(stream) ? { name, stream } : [],
  );
  // Apart from streams, a `RunInput` is an `Input`.
  if (streams.length === 0) return { others: inputsOf(input as Input | undefined), streams };
  const others = Object.fromEntries(entries.filter(([, data]) => !isInputStream(data)));
  return { others: encodeByName(others), streams };
}

/**
 * Encodes each property as the input of that name. An invalid row is returned as an error, and not
 * thrown.
 */
function readByName(input: Readonly<Record<string, InputData>>): NamedReading {
  const names = Object.keys(input);
  try {
    return { names, inputs: encodeByName(input) };
  } catch (error) {
    if (isLispingError(error)) return { names, error: error.toJSON() };
    throw error;
  }
}

function encodeByName(input: Readonly<Record<string, InputData>>): InputArgument[] {
  const encoder = new Encoder();
  return Object.entries(input).flatMap(([name, data]) =>
    encoder.sourcesOf(name, data).map((source) => ({ name, source })),
  );
}

/** Encodes rows and lines as files, and numbers the files that have no name. */
class Encoder {
  #count = 0;

  sourcesOf(name: string, data: InputData): InputSource[] {
    if (isFileList(data)) return data.files.map((file) => this.#sourceOf(file));
    if (!isList(data)) return [this.#sourceOf(data)];
    const paths = data.filter((item) => typeof item === 'string');
    const hasRows = data.length === 0 || paths.length < data.length;
    return hasRows ? [createRowFile(name, data)] : paths.map((path) => this.#sourceOf(path));
  }

  #sourceOf(file: string | InMemoryFile): InputSource {
    this.#count++;
    if (typeof file === 'string') return toInputLocation(file);
    const content = 'lines' in file ? file.lines.map(toLine).join('') : file.content;
    const bytes = typeof content === 'string' ? new TextEncoder().encode(content) : content;
    return { path: file.name ?? `input-${this.#count}`, bytes };
  }
}

function isList(input: Input): input is Extract<InputData, readonly unknown[]> {
  return Array.isArray(input);
}

function toLine(record: string | object): string {
  return `${typeof record === 'string' ? record : JSON.stringify(record)}\n`;
}
