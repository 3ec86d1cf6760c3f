// Serves a file system to a thread that blocks on its reads. The server needs a free event loop.
//
// The user's code is synchronous, so a task's reads must block, but requests to HDFS and S3 are
// asynchronous. The task's thread therefore requests bytes by message, and waits until the server
// has put them in a ring buffer (`byte-ring.ts`). The price is that each byte is copied into the
// ring and out of it.
import { toLispingError } from '@lisping/core';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { Prefetcher } from '../read-ahead/prefetcher.ts';
import { createRingMemory, ringWriter, type RingWriter } from './byte-ring.ts';
import { serveCalls, type CalledFiles } from './calls.ts';
import type { FileResponse, FileRequest, FileChannel, ToServer } from './messages.ts';

/** Returns both ends of a channel. */
export function createFileChannel(): { client: FileChannel; server: FileChannel } {
  const memory = createRingMemory();
  const reads = new MessageChannel();
  const calls = new MessageChannel();
  return {
    client: { port: reads.port1, calls: calls.port1, memory },
    server: { port: reads.port2, calls: calls.port2, memory },
  };
}

/** Returns a function that cancels the reads and stops responding. */
export function serveFiles(files: CalledFiles, { port, calls, memory }: FileChannel): () => void {
  const server = new FileServer(files, port, ringWriter(memory));
  port.on('message', (message: ToServer) => server.onMessage(message));
  const stopCalls = serveCalls(files, calls);
  return () => {
    server.close();
    stopCalls();
  };
}

class FileServer {
  readonly #files: Prefetcher;
  readonly #port: MessagePort;
  readonly #ring: RingWriter;
  /** The id of the latest request. Earlier requests must stop writing to the ring. */
  #current = 0;
  #resumeWriter: () => void = () => undefined;

  constructor(files: CalledFiles, port: MessagePort, ring: RingWriter) {
    this.#files = new Prefetcher(files);
    this.#port = port;
    this.#ring = ring;
  }

  onMessage(message: ToServer): void {
    if (message.kind === 'prefetch') this.#files.prefetch(message.slices);
    if (message.kind === 'request') {
      this.#current = message.id;
      void this.#reply(message.id, message.request);
    }
    this.#resumeWriter();
  }

  close(): void {
    this.#current = -1;
    this.#files.close();
    this.#port.close();
    this.#resumeWriter();
  }

  async #reply(id: number, request: FileRequest): Promise<void> {
    try {
      if (request.kind === 'read') await this.#read(id, request);
      this.#send(id, { kind: 'done' });
    } catch (error) {
      this.#send(id, {
        kind: 'failed',
        error: toLispingError(error).toJSON(),
      });
    }
  }

  async #read(id: number, request: FileRequest & { kind: 'read' }): Promise<void> {
    this.#ring.reset();
    this.#send(id, { kind: 'started' });
    for await (const chunk of this.#files.read(request.file, request.range)) {
      if (!(await this.#write(id, chunk))) return;
    }
  }

  /** Writes a chunk, waiting for room as needed. Returns false if the request was superseded. */
  async #write(id: number, chunk: Uint8Array): Promise<boolean> {
    let rest = chunk;
    while (this.#current === id) {
      rest = rest.subarray(this.#ring.write(rest));
      if (rest.length === 0) return true;
      await new Promise<void>((resolve) => void (this.#resumeWriter = resolve));
    }
    return false;
  }

  #send(id: number, response: FileResponse): void {
    if (this.#current !== id) return;
    this.#port.postMessage({ id, ...response });
    this.#ring.notify();
  }
}
