// Streaming decompression of inputs. A file is any number of complete members, each of which may be
// followed by zero padding. Memory use does not depend on the compression ratio.
import { errorMessage, LispingError, type Compression, type RecordParser } from '@lisping/core';
import { createBzip2Decoder } from './bzip2.ts';
import { ByteQueue, type MemberDecoder, type Decoding } from './decoder.ts';
import { createInflater } from './inflate.ts';
import { createSnappyDecoder } from './snappy.ts';
import { decodeZstdFrame } from './zstd.ts';

const DECODERS: Readonly<Record<Compression, () => MemberDecoder>> = {
  gzip: () => createInflater('gzip'),
  zlib: () => createInflater('zlib'),
  bzip2: createBzip2Decoder,
  snappy: createSnappyDecoder,
  zstd: () => decodeZstdFrame,
};

/** Decodes all of `input`. */
export function* decodeMembers(
  compression: Compression,
  input: ByteQueue,
  write: (bytes: Uint8Array) => void,
): Decoding<void> {
  const decodeMember = DECODERS[compression]();
  while ((yield* input.peek(1)).length > 0) yield* decodeMember(input, write);
}

/**
 * Wraps `parser` so that it receives the decompressed bytes. The result throws
 * `LISPING_E_INPUT_READ` if the data is corrupt, truncated or in another format.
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
    if (!wantsMore || bytes.length === 0) return;
    isParsing = true;
    wantsMore = parser.write(bytes);
    isParsing = false;
  };
  const decoding = decodeMembers(compression, input, write);
  const resume = (): void => {
    try {
      decoding.next();
    } catch (error) {
      throw isParsing ? error : corruptInputError(path, error);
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
      if (wantsMore) resume();
      parser.end();
    },
  };
}

/** Decompresses a whole file in memory. */
export function decompressAll(
  path: string,
  compression: Compression,
  compressed: Uint8Array,
): Uint8Array {
  const pieces: Uint8Array[] = [];
  const parser = createDecompressingParser(path, compression, {
    write: (bytes) => pieces.push(new Uint8Array(bytes)) > 0,
    end: () => undefined,
  });
  parser.write(compressed);
  parser.end();
  return Buffer.concat(pieces);
}

function corruptInputError(path: string, cause: unknown): LispingError {
  const reason = errorMessage(cause);
  return new LispingError('LISPING_E_INPUT_READ', `Cannot decompress ${path}: ${reason}`, {
    hint: 'Copy or compress the file again, or correct its extension if it is in another format.',
  });
}
