// Decodes Zstandard frames (RFC 8878) with libzstd, which verifies their checksums and refuses a
// window above 128 MiB. A columnar file has thousands of small frames, so consecutive frames share
// a decoder.
import { TRUNCATED, type ByteQueue, type Decoding } from './decoder.ts';
import { ZstdDecoder } from './libzstd.ts';

/**
 * A decoder with more memory is kept only until it is garbage collected. This is enough for the
 * windows of the levels up to 19, which reach 8 MiB.
 */
const IDLE_BYTES_MAX = 32 * 1024 * 1024;

/**
 * A decoder that has completed its frame. One that has failed, or whose reader has stopped early,
 * is never reused.
 */
let idle: Pick<WeakRef<ZstdDecoder>, 'deref'> | undefined;

/** Decodes or skips one frame, and skips any padding after it. */
export function* decodeZstdFrame(
  input: ByteQueue,
  write: (bytes: Uint8Array) => void,
): Decoding<void> {
  // The frame takes the decoder for itself, since another file may be decoded during `write` or a
  // wait for input.
  const decoder = idle?.deref() ?? new ZstdDecoder();
  idle = undefined;
  for (;;) {
    const { bytesRead, output, isFrameComplete } = decoder.decode(yield* input.peek(1));
    input.skip(bytesRead);
    if (output.length > 0) write(output);
    if (isFrameComplete) break;
    if (bytesRead === 0 && output.length === 0) throw new Error(TRUNCATED);
  }
  idle = decoder.memoryBytes <= IDLE_BYTES_MAX ? { deref: () => decoder } : new WeakRef(decoder);
  yield* input.skipPadding();
}
