// Decodes Zstandard frames (RFC 8878). fzstd decodes the blocks, but it neither limits the window nor
// verifies the size and checksum, so this module reads the frame around them.
import { fzstd } from '../libraries.ts';
import { ByteQueue, type Decoding } from './decoder.ts';
import { Xxh64 } from './xxh64.ts';

const MAGIC = 0xfd2fb528;
/** A skippable frame holds metadata. Its magic number is this prefix and any four bits. */
const SKIPPABLE_MAGIC_PREFIX = 0x184d2a5;
/** The type of a block that stores one byte, to be repeated as often as the block's size says. */
const RLE_BLOCK = 1;
const BLOCK_BYTES_MAX = 128 * 1024;
/** The default limit of the zstd command. */
const WINDOW_BYTES_MAX = 128 * 1024 * 1024;

/** Decodes or skips one frame, and skips any padding after it. */
export function* decodeZstdFrame(
  input: ByteQueue,
  write: (bytes: Uint8Array) => void,
): Decoding<void> {
  const magic = yield* input.take(4);
  if (magic.readUInt32LE() === MAGIC) yield* decodeDataFrame(input, magic, write);
  else if (magic.readUInt32LE() >>> 4 === SKIPPABLE_MAGIC_PREFIX) {
    for (let left = (yield* input.take(4)).readUInt32LE(); left > 0; left -= BLOCK_BYTES_MAX) {
      yield* input.take(Math.min(left, BLOCK_BYTES_MAX));
    }
  } else throw new Error('invalid zstd data');
  yield* input.skipPadding();
}

/**
 * Returns the header if `bytes` is exactly one data frame within the limits of this module, and
 * otherwise null. It does not decode the blocks.
 */
export function headerOfOnlyFrame(bytes: Uint8Array): FrameHeader | null {
  const input = new ByteQueue();
  input.push(bytes);
  input.end();
  try {
    return skipOnlyFrame(input).next().value ?? null;
  } catch {
    return null;
  }
}

function* skipOnlyFrame(input: ByteQueue): Decoding<FrameHeader | null> {
  if ((yield* input.take(4)).readUInt32LE() !== MAGIC) return null;
  const header = yield* readHeader(input);
  for (let isLast = false; !isLast;) ({ isLast } = yield* readBlock(input, header.hasChecksum));
  return (yield* input.peek(1)).length === 0 ? header : null;
}

function* decodeDataFrame(
  input: ByteQueue,
  magic: Buffer,
  write: (bytes: Uint8Array) => void,
): Decoding<void> {
  const { header, contentSize, hasChecksum } = yield* readHeader(input);
  const hash = new Xxh64();
  let size = 0;
  const decoder = new (fzstd().Decompress)((bytes) => {
    size += bytes.length;
    if (hasChecksum) hash.update(bytes);
    write(bytes);
  });
  let frameStart = [magic, header]; // passed to fzstd along with the first block
  for (let isLast = false; !isLast; frameStart = []) {
    const block = yield* readBlock(input, hasChecksum);
    const { checksum } = block;
    isLast = block.isLast;
    decoder.push(
      new Uint8Array(Buffer.concat([...frameStart, block.header, block.content, checksum])),
      isLast,
    );
    if (checksum.length > 0 && checksum.readUInt32LE() !== Number(hash.digest() & 0xffffffffn)) {
      throw new Error('incorrect checksum');
    }
  }
  if (contentSize !== null && size !== contentSize) throw new Error('incorrect length');
}

interface Block {
  readonly header: Buffer;
  readonly content: Buffer;
  /** The frame's checksum, which can follow only the last block. It is otherwise empty. */
  readonly checksum: Buffer;
  readonly isLast: boolean;
}

function* readBlock(input: ByteQueue, hasChecksum: boolean): Decoding<Block> {
  const header = yield* input.take(3);
  // From the lowest bit: the last-block flag (1 bit), the type (2 bits) and the size (21 bits).
  const fields = header.readUIntLE(0, 3);
  const isLast = (fields & 1) === 1;
  const type = (fields >> 1) & 3;
  const size = fields >> 3;
  if (size > BLOCK_BYTES_MAX) throw new Error('invalid zstd data');
  const content = yield* input.take(type === RLE_BLOCK ? 1 : size);
  const checksum = yield* input.take(isLast && hasChecksum ? 4 : 0);
  return { header, content, checksum, isLast };
}

interface FrameHeader {
  readonly header: Buffer;
  readonly contentSize: number | null;
  readonly hasChecksum: boolean;
}

/**
 * Reads a frame header (section 3.1.1.1): a byte of flags, then the window descriptor, dictionary id
 * and content size. The flags give the length of each of these fields, which may be zero.
 */
function* readHeader(input: ByteQueue): Decoding<FrameHeader> {
  const [flags = 0, windowDescriptor = 0] = yield* input.peek(2);
  const isSingleSegment = (flags & 0x20) !== 0; // the content size replaces the window descriptor
  const dictionaryAt = isSingleSegment ? 1 : 2;
  const dictionaryBytes = [0, 1, 2, 4][flags & 3]!;
  const sizeAt = dictionaryAt + dictionaryBytes;
  const sizeBytes = [isSingleSegment ? 1 : 0, 2, 4, 8][flags >> 6]!;
  const header = yield* input.take(sizeAt + sizeBytes);
  if (header.subarray(dictionaryAt, sizeAt).some((byte) => byte !== 0)) {
    throw new Error('it was compressed with a dictionary');
  }
  const stored = header.subarray(sizeAt).reduceRight((sum, byte) => sum * 256 + byte, 0);
  const size = sizeBytes === 2 ? stored + 256 : stored; // the two-byte form starts at 256
  const exponent = windowDescriptor >> 3;
  const mantissa = windowDescriptor & 7;
  const window = isSingleSegment ? size : 2 ** (10 + exponent) * (1 + mantissa / 8);
  if (window > WINDOW_BYTES_MAX) {
    throw new Error('its window exceeds 128 MiB, as with `zstd --long=28` and above');
  }
  return { header, contentSize: sizeBytes === 0 ? null : size, hasChecksum: (flags & 4) !== 0 };
}
