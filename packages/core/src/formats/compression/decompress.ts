// Streaming decompression of inputs. A file is any number of complete members, each of which may be
// followed by zero padding. Memory use does not depend on the compression ratio.
//
// A task reads synchronously, but Node's zlib can stream only asynchronously. A helper thread would
// copy every byte, and a temporary file would need disk space. So libraries in JavaScript and
// WebAssembly decompress whole files. The versions of zstddec, hysnappy and unbzip2-stream are
// pinned, since we depend on their internals.
import { errorMessage, LispingError, type Compression, type RecordParser } from '@lisping/core';
import { isLimitError, limitError, MIB, withFileName } from '../limit-error.ts';
import { createBzip2Decoder } from './bzip2.ts';
import { ByteQueue, OutputTooLong, type MemberDecoder, type Decoding } from './decoder.ts';
import { createInflater } from './inflate.ts';
import { createSnappyDecoder } from './snappy.ts';
import { decodeZstdFrame } from './zstd.ts';

type StreamCodec = Compression | 'raw-deflate';

const DECODERS: Readonly<Record<StreamCodec, () => MemberDecoder>> = {
  gzip: () => createInflater('gzip'),
  zlib: () => createInflater('zlib'),
  'raw-deflate': () => createInflater('raw-deflate'),
  bzip2: createBzip2Decoder,
  snappy: createSnappyDecoder,
  zstd: () => decodeZstdFrame,
};

/** The most bytes to which a file may expand in memory. */
export const FILE_BYTES_MAX: number = 256 * MIB;
/** A larger result is measured before it is kept, so that a refusal takes little memory. */
export const UNMEASURED_BYTES_MAX: number = 64 * MIB;
/** Ends a decoding in the middle of a chunk, since a few bytes can expand to gigabytes. */
const STOPPED = new Error('The parser needs no more bytes');

/** Decodes all of `input`. */
function* decodeMembers(
  codec: StreamCodec,
  input: ByteQueue,
  write: (bytes: Uint8Array) => void,
): Decoding<void> {
  const decodeMember = DECODERS[codec]();
  // Raw deflate has no members, and Python leaves a part of a checksum after it.
  if (codec === 'raw-deflate') return yield* decodeMember(input, write);
  while ((yield* input.peek(1)).length > 0) yield* decodeMember(input, write);
}

/**
 * Wraps `parser` so that it receives the decompressed bytes. The result throws
 * `LISPING_E_INPUT_READ` if the data is corrupt, truncated or in another format, and
 * `LISPING_E_LIMIT` if decoding it needs too much memory.
 */
export function createDecompressingParser(
  path: string,
  compression: Compression,
  parser: RecordParser,
): RecordParser {
  const input = new ByteQueue();
  let wantsMore = true;
  let isParsing = false; // the errors of the parser and the job are not the file's
  const write = (bytes: Uint8Array): void => {
    if (bytes.length === 0) return;
    isParsing = true;
    wantsMore = parser.write(bytes);
    isParsing = false;
    if (!wantsMore) throw STOPPED;
  };
  const decoding = decodeMembers(compression, input, write);
  const resume = (): void => {
    try {
      decoding.next();
    } catch (error) {
      if (error !== STOPPED) throw isParsing ? error : toInputError(path, error);
    }
  };
  return {
    write(compressed) {
      input.push(compressed);
      resume();
      return wantsMore;
    },
    end() {
      input.end();
      resume();
      parser.end();
    },
  };
}

/**
 * Decodes bytes in memory, and returns the length of the result. `write` gets each piece with its
 * position. Throws `OutputTooLong` above `bytesMax`.
 */
export function decodePieces(
  codec: StreamCodec,
  compressed: Uint8Array,
  bytesMax: number,
  write?: (bytes: Uint8Array, at: number) => void,
): number {
  const input = new ByteQueue();
  input.push(compressed);
  input.end();
  let length = 0;
  decodeMembers(codec, input, (bytes) => {
    if (length + bytes.length > bytesMax) throw new OutputTooLong(bytesMax);
    write?.(bytes, length);
    length += bytes.length;
  }).next();
  return length;
}

/** Like `decodePieces`, but returns the result. A large one is decoded twice. */
export function decodeAll(
  codec: Compression,
  compressed: Uint8Array,
  bytesMax: number,
): Uint8Array {
  const pieces: [bytes: Uint8Array, at: number][] = [];
  const length = decodePieces(codec, compressed, bytesMax, (bytes, at) => {
    if (at < UNMEASURED_BYTES_MAX) pieces.push([new Uint8Array(bytes), at]);
  });
  const [first] = pieces[0] ?? [];
  if (first?.length === length) return first;
  const all = new Uint8Array(length);
  if (length <= UNMEASURED_BYTES_MAX) for (const [bytes, at] of pieces) all.set(bytes, at);
  else decodePieces(codec, compressed, length, (bytes, at) => all.set(bytes, at));
  return all;
}

/**
 * Decompresses a whole file in memory, for a simulation. It throws the errors of
 * `createDecompressingParser`, and `LISPING_E_LIMIT` if the result is too large.
 */
export function decompressAll(
  path: string,
  compression: Compression,
  compressed: Uint8Array,
): Uint8Array {
  try {
    return decodeAll(compression, compressed, FILE_BYTES_MAX);
  } catch (error) {
    throw error instanceof OutputTooLong ? expansionError(path) : toInputError(path, error);
  }
}

/** The error for a file that a simulation needs whole, and that exceeds `FILE_BYTES_MAX`. */
export function expansionError(path: string): LispingError {
  const problem = `it expands to more than ${FILE_BYTES_MAX / MIB} MiB, the limit for a simulation`;
  const hint = 'Simulate a smaller input. If it fits in memory, you can also decompress it first.';
  return withFileName(limitError(problem, hint), path);
}

function toInputError(path: string, cause: unknown): LispingError {
  if (isLimitError(cause)) return withFileName(cause, path);
  const reason = errorMessage(cause);
  return new LispingError('LISPING_E_INPUT_READ', `Cannot decompress ${path}: ${reason}`, {
    hint: 'Copy or compress the file again, or correct its extension if it is in another format.',
  });
}
