// Incremental XXH64 with seed 0, the checksum of Zstandard. The WebAssembly libraries for it start
// asynchronously. See https://github.com/Cyan4973/xxHash/blob/dev/doc/xxhash_spec.md.
const P1 = 0x9e3779b185ebca87n;
const P2 = 0xc2b2ae3d27d4eb4fn;
const P3 = 0x165667b19e3779f9n;
const P4 = 0x85ebca77c2b2ae63n;
const P5 = 0x27d4eb2f165667c5n;
const STRIPE_BYTES = 32;

const wrap = (value: bigint): bigint => BigInt.asUintN(64, value);
const rotate = (value: bigint, bits: bigint): bigint =>
  wrap(value << bits) | (wrap(value) >> (64n - bits));
const round = (lane: bigint, input: bigint): bigint => wrap(rotate(lane + input * P2, 31n) * P1);

export class Xxh64 {
  readonly #lanes = BigUint64Array.of(P1 + P2, P2, 0n, -P1);
  /** The bytes after the last complete stripe. */
  #rest: Buffer = Buffer.alloc(0);
  #length = 0;

  update(chunk: Uint8Array): void {
    const bytes = Buffer.concat([this.#rest, chunk]);
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const end = bytes.length - (bytes.length % STRIPE_BYTES);
    for (let at = 0; at < end; at += 8) {
      const lane = (at >> 3) & 3;
      this.#lanes[lane] = round(this.#lanes[lane]!, view.getBigUint64(at, true));
    }
    this.#rest = bytes.subarray(end);
    this.#length += chunk.length;
  }

  digest(): bigint {
    let hash = P5;
    if (this.#length >= STRIPE_BYTES) {
      hash = [1n, 7n, 12n, 18n].reduce((sum, bits, i) => sum + rotate(this.#lanes[i]!, bits), 0n);
      for (const lane of this.#lanes) hash = (hash ^ round(0n, lane)) * P1 + P4;
    }
    hash += BigInt(this.#length);
    let rest = this.#rest;
    for (; rest.length >= 8; rest = rest.subarray(8)) {
      hash = rotate(hash ^ round(0n, rest.readBigUInt64LE()), 27n) * P1 + P4;
    }
    for (; rest.length >= 4; rest = rest.subarray(4)) {
      hash = rotate(hash ^ (BigInt(rest.readUInt32LE()) * P1), 23n) * P2 + P3;
    }
    for (const byte of rest) hash = rotate(hash ^ (BigInt(byte) * P5), 11n) * P1;
    hash = wrap(hash);
    hash = wrap((hash ^ (hash >> 33n)) * P2);
    hash = wrap((hash ^ (hash >> 29n)) * P3);
    return hash ^ (hash >> 32n);
  }
}
