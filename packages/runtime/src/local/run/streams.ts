// Makes an input file of stdin, of a stream of bytes, or of an iterable of rows. Each is copied to
// the workspace, since splits and retries need to seek.
import { fstatSync } from 'node:fs';
import { join } from 'node:path';
import { addAbortSignal, Readable } from 'node:stream';
import { describeValue, errorMessage, isLispingError, LispingError } from '@lisping/core';
import {
  separateStreams,
  type FileContent,
  type InputArgument,
  type InputStream,
  type ResolvedInputs,
  type RunInput,
} from '@lisping/runtime/driver';
import { createRowFileWriter } from '@lisping/core/formats';
import {
  hashContent,
  localFile,
  localFileSystem,
  type Content,
  type FileRef,
} from '@lisping/storage/io';
import type { EngineContext } from './context.ts';

/** The path that stands for stdin as an input, and for stdout as the output. */
export const STANDARD_STREAM = '-';

/** Rows are written in batches of about this many characters. */
const BATCH_LENGTH = 64 * 1024;

/** Takes the bytes of a stream. */
type Sink = (content: Content) => Promise<unknown>;

/** Copies a stream to `sink`, and returns the path under which the job sees the copy. */
type Store = (sink: Sink, signal: AbortSignal) => Promise<string>;

/**
 * The inputs of one run. A placeholder stands for each stream, so that the other inputs are checked
 * before it is read.
 */
export class StreamedInputs {
  readonly arguments: readonly InputArgument[];
  /** The function that copies each stream, by the location of the stream's placeholder. */
  readonly #stores = new Map<string, Store>();
  /** The copies that `store` has made, by the location of their placeholders. */
  readonly #copies = new Map<string, FileRef>();
  #contents: Promise<Map<string, FileContent>> | undefined;

  /** @throws `LISPING_E_USAGE` if stdin is named twice. The other inputs throw as in `inputsOf`. */
  constructor(input: RunInput | undefined) {
    const { others, streams } = separateStreams(input);
    this.arguments = [
      ...others.map((given) => this.#withStdin(given)),
      ...streams.map(({ name, stream }) => ({
        name: name ?? '',
        source: this.#placeholderFor(name ?? 'input', stream),
      })),
    ];
  }

  /** Copies each stream whose placeholder the inputs have, and puts the copy in its place. */
  async store(inputs: ResolvedInputs, context: EngineContext): Promise<ResolvedInputs> {
    const copies = this.#copies;
    for (const { location: placeholder } of [...inputs.files.values()].flat()) {
      const store = this.#stores.get(placeholder);
      if (store === undefined) continue;
      const location = join(context.workspace, `stream-${copies.size}`);
      const path = await store(
        (content) => context.fileSystems.create(location, content),
        context.signal,
      );
      copies.set(placeholder, localFile(location, path));
    }
    const files = [...inputs.files].map(
      ([name, list]) => [name, list.map((file) => copies.get(file.location) ?? file)] as const,
    );
    return { ...inputs, files: new Map(files) };
  }

  /**
   * Returns the size and the checksum of each stream, by the location of its placeholder. Unless
   * the streams have been stored, this consumes them.
   */
  describe(signal: AbortSignal): Promise<ReadonlyMap<string, FileContent>> {
    this.#contents ??= this.#describeAll(signal);
    return this.#contents;
  }

  async #describeAll(signal: AbortSignal): Promise<Map<string, FileContent>> {
    const contents = new Map<string, FileContent>();
    for (const [placeholder, store] of this.#stores) {
      const describe: Sink = async (content) => {
        contents.set(placeholder, await describeContent(content));
      };
      const copy = this.#copies.get(placeholder);
      if (copy === undefined) await store(describe, signal);
      else await describe(() => localFileSystem.read(copy, { start: 0, length: copy.size }));
    }
    return contents;
  }

  /** The location of a placeholder starts with `-`, which no absolute path does. */
  #placeholderFor(name: string, stream: InputStream): FileRef {
    const store: Store = (sink, signal) => storeStream(name, stream, sink, signal);
    return this.#addPlaceholder(STANDARD_STREAM + name, store);
  }

  /** Replaces `-` and `NAME=-` by a placeholder. */
  #withStdin(given: InputArgument): InputArgument {
    const isNamed =
      typeof given === 'object' && 'source' in given && given.source === STANDARD_STREAM;
    const text = isNamed ? `${given.name}=-` : given;
    const [match, name] = (typeof text === 'string' && /^(?:([\w-]+)=)?-$/.exec(text)) || [];
    if (match === undefined) return given;
    if (this.#stores.has(STANDARD_STREAM))
      throw new LispingError('LISPING_E_USAGE', 'Cannot read stdin more than once', {
        hint: 'Pass `--input -` only once.',
      });
    const source = this.#addPlaceholder(STANDARD_STREAM, storeStdin);
    return name === undefined ? source : { name, source };
  }

  #addPlaceholder(location: string, store: Store): FileRef {
    this.#stores.set(location, store);
    return { path: STANDARD_STREAM, location, size: 0, version: '' };
  }
}

async function describeContent(content: Content): Promise<FileContent> {
  let size = 0;
  async function* counting(): AsyncGenerator<Uint8Array, void> {
    for await (const chunk of content()) {
      size += chunk.length;
      yield chunk;
    }
  }
  const checksum = await hashContent(counting());
  return { size, checksum };
}

async function storeStdin(sink: Sink, signal: AbortSignal): Promise<string> {
  await sink(() => readStdin(signal));
  return STANDARD_STREAM;
}

async function* readStdin(signal: AbortSignal): AsyncGenerator<Uint8Array, void> {
  // Node presents a directory as an empty stream.
  if (fstatSync(0).isDirectory()) {
    throw new LispingError('LISPING_E_INPUT_IS_DIRECTORY', 'stdin is a directory', {
      hint: 'Pass the directory with `--input DIR`.',
    });
  }
  try {
    yield* addAbortSignal(signal, process.stdin);
  } catch (cause) {
    throw new LispingError('LISPING_E_INPUT_READ', 'Cannot read stdin', { cause });
  }
}

/**
 * The first item decides whether a stream has bytes or rows. An empty stream has no rows, in any
 * format.
 */
async function storeStream(
  name: string,
  stream: InputStream,
  sink: Sink,
  signal: AbortSignal,
): Promise<string> {
  claim(name, stream);
  const rowFile = createRowFileWriter(name);
  let hasBytes: boolean | undefined;
  await sink(async function* () {
    let batch = '';
    for await (const item of itemsOf(name, stream)) {
      signal.throwIfAborted();
      const isChunk = item instanceof Uint8Array;
      hasBytes ??= isChunk;
      if (typeof item !== 'object' || isChunk !== hasBytes) throw invalidItemError(name, item);
      if (isChunk) yield item;
      else batch += rowFile.toLine(item);
      if (batch.length < BATCH_LENGTH) continue;
      yield Buffer.from(batch);
      batch = '';
    }
    yield Buffer.from(batch);
  });
  return hasBytes === true ? `${name} (stream)` : rowFile.path;
}

/** The streams and iterators that a run has begun to read. */
const consumed = new WeakSet<InputStream>();

/**
 * @throws `LISPING_E_USAGE` if the stream has been read before, since it would seem empty. A
 * collection may be read again.
 */
function claim(name: string, stream: InputStream): void {
  const isReadable = stream instanceof Readable;
  if (consumed.has(stream) || (isReadable && stream.readableEnded))
    throw new LispingError(
      'LISPING_E_USAGE',
      `The stream of the input "${name}" has already been read`,
      {
        hint: 'Create a new stream or iterator for each input of each run, or pass the rows as an array.',
      },
    );
  if (isReadable || stream instanceof ReadableStream || 'next' in stream) consumed.add(stream);
}

async function* itemsOf(name: string, stream: InputStream): AsyncGenerator<unknown, void> {
  try {
    yield* stream;
  } catch (cause) {
    if (isLispingError(cause)) throw cause; // as from the results of another run
    throw new LispingError(
      'LISPING_E_INPUT_READ',
      `Cannot read the stream of the input "${name}": ${errorMessage(cause)}`,
      {
        hint: 'The `cause` of this error is what the stream has thrown.',
        cause,
      },
    );
  }
}

/**
 * Strings are refused, since some streams yield chunks of text, and others yield lines without
 * their line breaks.
 */
function invalidItemError(name: string, item: unknown): LispingError {
  const message = `The stream of the input "${name}" must yield only rows or only bytes, but has yielded ${describeValue(item)}`;
  return new LispingError('LISPING_E_USAGE', message, {
    hint: 'A row is an object. For text, yield a Buffer with its line breaks, and set no encoding on a readable stream.',
  });
}
