// The layers that carry Thrift's messages: a socket, and optionally frames above it.
import type { Socket } from 'node:net';
import { encodeFrame } from './binary.ts';
import { ByteReader } from './byte-reader.ts';

export interface Transport {
  readonly reader: ByteReader;
  /** A failure of the socket is reported by the next read. */
  write(bytes: Buffer): Promise<void>;
}

export function socketTransport(socket: Socket): Transport {
  const chunks: AsyncIterator<Buffer> = socket[Symbol.asyncIterator]();
  socket.on('error', () => {}); // `chunks` rejects with the same error
  return {
    reader: new ByteReader(async () => {
      const chunk = await chunks.next();
      if (chunk.done === true) throw new Error('the server closed the connection');
      return chunk.value;
    }),
    async write(bytes) {
      socket.write(bytes);
    },
  };
}

export function framedTransport(below: Transport): Transport {
  return {
    reader: new ByteReader(() => below.reader.readFrame()),
    write: (bytes) => below.write(encodeFrame(bytes)),
  };
}
