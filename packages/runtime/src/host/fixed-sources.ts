// A fixed clock, and random numbers that a seed determines, in each form that `Math` and `crypto`
// offer.
import { createCipheriv, createHash, type Cipheriv } from 'node:crypto';

/** The bytes of a random fraction. `readUIntBE` takes no more. */
const FRACTION_BYTES = 6;

/** Capturing a stack is slow, and a program may draw millions of numbers. */
const USES_MAX = 100;

export class FixedSources {
  /** The stacks of the first calls that have read the clock, or drawn a random number. */
  readonly uses: Error[] = [];
  readonly #timeMs: number;
  readonly #seed: string;
  #stream: Cipheriv | undefined;

  constructor(timeMs: number, seed: string) {
    this.#timeMs = timeMs;
    this.#seed = seed;
  }

  now(): number {
    this.#recordUse();
    return this.#timeMs;
  }

  /** Returns the next random bytes, from AES in counter mode. */
  bytes(length: number): Buffer {
    this.#recordUse();
    if (this.#stream === undefined) {
      const key = createHash('sha256').update(this.#seed).digest();
      this.#stream = createCipheriv('aes-256-ctr', key, Buffer.alloc(16));
    }
    return this.#stream.update(Buffer.alloc(length));
  }

  fraction(): number {
    return this.bytes(FRACTION_BYTES).readUIntBE(0, FRACTION_BYTES) / 2 ** (8 * FRACTION_BYTES);
  }

  #recordUse(): void {
    if (this.uses.length < USES_MAX) this.uses.push(new Error('The conditions were used here'));
  }
}

/**
 * Replaces the result of a real call, which has validated the arguments, by seeded random numbers.
 */
type ReplaceResult = (sources: FixedSources, result: never, args: readonly unknown[]) => unknown;

/** How to replace the result of each random function of `crypto`, by the name of the function. */
export const RESULT_REPLACERS: Readonly<Record<string, ReplaceResult>> = {
  randomBytes: (sources, bytes: Buffer) => sources.bytes(bytes.length),
  getRandomValues: (sources, array: ArrayBufferView) => refill(sources, array),
  randomFillSync: (sources, array: ArrayBufferView | ArrayBuffer, [, offset, size]) =>
    refill(sources, array, offset as number | undefined, size as number | undefined),
  randomInt(sources, _, [first, second]) {
    const min = second === undefined ? 0 : Number(first);
    return min + Math.floor(sources.fraction() * (Number(second ?? first) - min));
  },
  randomUUID: (sources) => formatUuid(sources.bytes(16), 4),
  randomUUIDv7(sources) {
    const bytes = sources.bytes(16);
    // The first six bytes are the time in milliseconds (RFC 9562).
    bytes.writeUIntBE(Math.floor(sources.now()), 0, 6);
    return formatUuid(bytes, 7);
  },
};

/** Formats 16 bytes as a UUID, in which the version and the variant replace six of their bits. */
function formatUuid(bytes: Buffer, version: number): string {
  const hex = bytes.toString('hex');
  const variant = '89ab'.charAt(Number.parseInt(hex.charAt(16), 16) % 4);
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${version}${hex.slice(13, 16)}-${variant}${hex.slice(17, 20)}-${hex.slice(20)}`;
}

/** Overwrites `size` elements of an array from `offset` on, and returns the array. */
function refill<A extends ArrayBufferView | ArrayBuffer>(
  sources: FixedSources,
  array: A,
  offset = 0,
  size?: number,
): A {
  const view = ArrayBuffer.isView(array) ? array : new Uint8Array(array);
  const width = 'BYTES_PER_ELEMENT' in view ? Number(view.BYTES_PER_ELEMENT) : 1;
  const length = size === undefined ? view.byteLength - offset * width : size * width;
  new Uint8Array(view.buffer, view.byteOffset + offset * width, length).set(sources.bytes(length));
  return array;
}
