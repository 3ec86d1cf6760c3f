// A synchronous binding to the streaming decoder of libzstd. The WebAssembly comes from the package
// zstddec, whose own binding starts asynchronously and ignores the library's error codes.
//
// We use the reference library because fzstd, a decoder in JavaScript, returned wrong bytes for
// some matches more than 32 MiB back, which `zstd --long` writes.
import { limitError } from '../limit-error.ts';
import { OUT_BYTES } from './decoder.ts';
import { readZstddecText } from './zstddec-text.ts';

/** The exports of the pinned build. A pointer is an offset in `memory`. */
interface Library {
  readonly memory: { readonly buffer: ArrayBuffer };
  malloc(bytes: number): number;
  ZSTD_createDCtx(): number;
  /**
   * Returns 0 at the end of a frame, a negated error code, or the suggested size of the next input.
   */
  ZSTD_decompressStream(context: number, output: number, input: number): number;
}

/** TypeScript declares this global only for browsers. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object, imports: object) => { readonly exports: Library };
};

/** Matches a WebAssembly module in base64, by its magic number. */
const BASE64_MODULE = /AGFzbQ[\w+/=]+/;
const IN_BYTES = 128 * 1024;

/** The layout of `ZSTD_inBuffer` and `ZSTD_outBuffer`, whose fields have 32 bits. */
const BUFFER_OFFSETS = { data: 0, size: 4, position: 8 } as const;
const BUFFER_STRUCT_BYTES = 12;

/**
 * `ZSTD_error_maxCode`. A status below its negation is a size of 2 GiB or more, as in a large
 * skippable frame.
 */
const ERROR_CODE_MAX = 120;
const WINDOW_TOO_LARGE = 16;
/** The messages for the values of `ZSTD_ErrorCode` that tell a user more than "invalid". */
const ERRORS: Readonly<Record<number, string>> = {
  22: 'incorrect checksum',
  32: 'it was compressed with a dictionary',
  64: 'there is not enough memory for its window',
};

let compiled: object | undefined;

function compileLibrary(): object {
  const base64 = BASE64_MODULE.exec(readZstddecText())?.[0];
  if (base64 === undefined) throw new Error('the installed package zstddec has no WebAssembly');
  return new WebAssembly.Module(Buffer.from(base64, 'base64'));
}

function instantiateLibrary(): Library {
  compiled ??= compileLibrary();
  const env = { emscripten_notify_memory_growth: () => undefined };
  return new WebAssembly.Instance(compiled, { env }).exports;
}

function createError(code: number): Error {
  if (code !== WINDOW_TOO_LARGE) return new Error(ERRORS[code] ?? 'invalid zstd data');
  const hint = 'Compress it again with `zstd --long=27` or less, or without that flag.';
  return limitError('its zstd window exceeds the limit of 128 MiB', hint);
}

interface DecodeResult {
  readonly bytesRead: number;
  /** A view of the decoder's memory, which is valid until the next call. */
  readonly output: Uint8Array;
  readonly isFrameComplete: boolean;
}

/**
 * Decodes one frame after another. Each decoder has its own memory, which the garbage collector
 * frees.
 */
export class ZstdDecoder {
  readonly #library = instantiateLibrary();
  readonly #context = this.#library.ZSTD_createDCtx();
  readonly #inData = this.#library.malloc(IN_BYTES);
  readonly #outData = this.#library.malloc(OUT_BYTES);
  readonly #inBuffer = this.#library.malloc(BUFFER_STRUCT_BYTES);
  readonly #outBuffer = this.#library.malloc(BUFFER_STRUCT_BYTES);
  #memory = Buffer.from(this.#library.memory.buffer);

  /** The size of the memory, which grows to hold a frame's window and never shrinks. */
  get memoryBytes(): number {
    return this.#memory.length;
  }

  /**
   * Decodes the start of `bytes`, at most to the end of a frame. After an error, the decoder is
   * unusable.
   */
  decode(bytes: Uint8Array): DecodeResult {
    const library = this.#library;
    const chunk = bytes.subarray(0, IN_BYTES);
    this.#memory.set(chunk, this.#inData);
    this.#resetBuffer(this.#inBuffer, this.#inData, chunk.length);
    this.#resetBuffer(this.#outBuffer, this.#outData, OUT_BYTES);

    const status = library.ZSTD_decompressStream(this.#context, this.#outBuffer, this.#inBuffer);
    const isError = status < 0 && status > -ERROR_CODE_MAX;
    if (isError) throw createError(-status);

    // A call that grows the memory detaches the old view, which then has no bytes.
    if (this.#memory.length === 0) this.#memory = Buffer.from(library.memory.buffer);
    const bytesWritten = this.#readPosition(this.#outBuffer);
    return {
      bytesRead: this.#readPosition(this.#inBuffer),
      output: new Uint8Array(this.#memory.buffer, this.#outData, bytesWritten),
      isFrameComplete: status === 0,
    };
  }

  #resetBuffer(buffer: number, data: number, size: number): void {
    this.#memory.writeUInt32LE(data, buffer + BUFFER_OFFSETS.data);
    this.#memory.writeUInt32LE(size, buffer + BUFFER_OFFSETS.size);
    this.#memory.writeUInt32LE(0, buffer + BUFFER_OFFSETS.position);
  }

  #readPosition(buffer: number): number {
    return this.#memory.readUInt32LE(buffer + BUFFER_OFFSETS.position);
  }
}
