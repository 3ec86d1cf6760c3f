// Decodes Zstandard frames (RFC 8878). fzstd decodes the blocks, but it neither limits the window nor
// verifies the size and checksum, so this module reads the frame around them.
import { Decompress } from 'fzstd';
import type { ByteQueue, Reading } from './decoder.ts';
import { Xxh64 } from './xxh64.ts';

const MAGIC = 0xfd2fb528;
const SKIPPABLE_MAGIC = 0x184d2a5; // without its last four bits
const RLE_BLOCK = 1;
const BLOCK_BYTES_MAX = 128 * 1024;
/** The default limit of the zstd command. */
const WINDOW_BYTES_MAX = 128 * 1024 * 1024;

export function* decodeZstdFrame(
  input: ByteQueue,
  write: (bytes: Uint8Array) => void,
): Reading<void> {
  const magic = yield* input.take(4);
  if (magic.readUInt32LE() === MAGIC) yield* decodeDataFrame(input, magic, write);
  else if (magic.readUInt32LE() >>> 4 === SKIPPABLE_MAGIC) {
    for (let left = (yield* input.take(4)).readUInt32LE(); left > 0; left -= BLOCK_BYTES_MAX) {
      yield* input.take(Math.min(left, BLOCK_BYTES_MAX));
    }
  } else throw new Error('invalid zstd data');
  yield* input.skipPadding();
}

function* decodeDataFrame(
  input: ByteQueue,
  magic: Buffer,
  write: (bytes: Uint8Array) => void,
): Reading<void> {
  const { header, contentSize, hasChecksum } = yield* readHeader(input);
  const hash = new Xxh64();
  let size = 0;
  const decoder = new Decompress((bytes) => {
    size += bytes.length;
    if (hasChecksum) hash.update(bytes);
    write(bytes);
  });
  let pending = [magic, header];
  for (let isLast = false; !isLast; pending = []) {
    const blockHeader = yield* input.take(3);
    const fields = blockHeader.readUIntLE(0, 3);
    isLast = (fields & 1) === 1;
    if (fields >> 3 > BLOCK_BYTES_MAX) throw new Error('invalid zstd data');
    const block = yield* input.take(((fields >> 1) & 3) === RLE_BLOCK ? 1 : fields >> 3);
    const checksum = yield* input.take(isLast && hasChecksum ? 4 : 0);
    decoder.push(new Uint8Array(Buffer.concat([...pending, blockHeader, block, checksum])), isLast);
    if (checksum.length > 0 && checksum.readUInt32LE() !== Number(hash.digest() & 0xffffffffn)) {
      throw new Error('incorrect checksum');
    }
  }
  if (contentSize !== null && size !== contentSize) throw new Error('incorrect length');
}

function* readHeader(
  input: ByteQueue,
): Reading<{ header: Buffer; contentSize: number | null; hasChecksum: boolean }> {
  const [flags = 0, descriptor = 0] = yield* input.peek(2);
  const isSingleSegment = (flags & 0x20) !== 0;
  const dictionaryAt = isSingleSegment ? 1 : 2;
  const sizeAt = dictionaryAt + ((1 << (flags & 3)) >> 1);
  const sizeBytes = flags >> 6 === 0 ? Number(isSingleSegment) : 1 << (flags >> 6);
  const header = yield* input.take(sizeAt + sizeBytes);
  if (header.subarray(dictionaryAt, sizeAt).some((byte) => byte !== 0)) {
    throw new Error('it was compressed with a dictionary');
  }
  const stored = header.subarray(sizeAt).reduceRight((sum, byte) => sum * 256 + byte, 0);
  const size = sizeBytes === 2 ? stored + 256 : stored;
  const window = isSingleSegment ? size : 2 ** (7 + (descriptor >> 3)) * (8 + (descriptor & 7));
  if (window > WINDOW_BYTES_MAX) {
    throw new Error('its window exceeds 128 MiB, as with `zstd --long=28` and above');
  }
  return { header, contentSize: sizeBytes === 0 ? null : size, hasChecksum: (flags & 4) !== 0 };
}
