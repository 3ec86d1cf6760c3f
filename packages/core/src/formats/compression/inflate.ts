// Decodes gzip and zlib members with pako, because Node's zlib streams are asynchronous.
import { pako } from '../libraries.ts';
import { OUT_BYTES, TRUNCATED, type MemberDecoder } from './decoder.ts';

type Container = 'gzip' | 'zlib' | 'raw-deflate';

/** The maximum window size. Adding 16 makes zlib expect a gzip header, and a minus sign none. */
const WINDOW_BITS: Readonly<Record<Container, number>> = {
  zlib: 15,
  gzip: 15 + 16,
  'raw-deflate': -15,
};

export function createInflater(container: Container): MemberDecoder {
  const { Z_BUF_ERROR, Z_NO_FLUSH, Z_OK, Z_STREAM_END } = pako();
  const { zlibInflate, zlibInflateInit2, zlibInflateReset, ZStream } = pako();
  const stream = new ZStream();
  zlibInflateInit2(stream, WINDOW_BITS[container]);
  stream.output = new Uint8Array(OUT_BYTES);
  return function* (input, write) {
    zlibInflateReset(stream);
    for (let status: number = Z_OK; status !== Z_STREAM_END;) {
      const bytes = yield* input.peek(1);
      // Plain arrays keep pako's inner loop monomorphic.
      stream.input = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
      stream.next_in = 0;
      stream.avail_in = bytes.length;
      stream.next_out = 0;
      stream.avail_out = OUT_BYTES;
      status = zlibInflate(stream, Z_NO_FLUSH);
      if (status === Z_BUF_ERROR) throw new Error(TRUNCATED); // no progress was possible
      if (status !== Z_OK && status !== Z_STREAM_END) throw new Error(stream.msg);
      input.skip(stream.next_in);
      write(stream.output.subarray(0, stream.next_out));
    }
    yield* input.skipPadding();
  };
}
