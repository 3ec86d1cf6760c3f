// Lends out one instance of hysnappy's WebAssembly compressor. An instance reserves up to 10 GiB of
// virtual memory until it is garbage collected, and YARN limits a task's virtual memory. So a task
// cannot create one for each row group.
import { assert } from '@lisping/core';
import { hysnappy } from '../libraries.ts';

type Compress = (bytes: Uint8Array) => Uint8Array;

interface Memory {
  readonly buffer: ArrayBuffer;
}

/** TypeScript declares this global only for browsers. */
declare const WebAssembly: {
  Instance: new (module: object) => { readonly exports: { readonly memory: Memory } };
};

interface Compressor {
  readonly compress: Compress;
  readonly memory: Memory;
  readonly initialBytes: Uint8Array;
}

/** An instance with more memory is not reused, since that memory never shrinks. */
const REUSED_BYTES_MAX = 32 * 2 ** 20;

let shared: Compressor | undefined;

/**
 * Returns a compressor that behaves like a new one, and is valid until the next call. The
 * compressor keeps its hash table, so without the reset, the bytes of a file would depend on the
 * files before it.
 */
export function resetSnappyCompressor(): Compress {
  if (shared === undefined || shared.memory.buffer.byteLength > REUSED_BYTES_MAX)
    shared = createCompressor();
  new Uint8Array(shared.memory.buffer).fill(0).set(shared.initialBytes);
  return shared.compress;
}

/**
 * The pinned version of hysnappy does not expose its memory, so this function observes the creation
 * of its instance.
 */
function createCompressor(): Compressor {
  const { Instance } = WebAssembly;
  let memory: Memory | undefined;
  WebAssembly.Instance = class extends Instance {
    constructor(module: object) {
      super(module);
      ({ memory } = this.exports);
    }
  };
  try {
    const compress = hysnappy().snappyCompressor();
    assert(memory !== undefined, 'a compressor has an instance');
    return { compress, memory, initialBytes: new Uint8Array(memory.buffer).slice() };
  } finally {
    WebAssembly.Instance = Instance;
  }
}
