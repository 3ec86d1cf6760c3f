// A client for the file systems of another thread. Only the reads of an open file block.
import { receiveMessageOnPort } from 'node:worker_threads';
import { isUrl, LispingError, type ByteRange } from '@lisping/core';
import type { FileRef, FileSystem, Prefetch } from '../file-system.ts';
import { ringReader, type RingReader } from './byte-ring.ts';
import { callFiles, readOnly } from './calls.ts';
import type { FileResponse, FromServer, FileRequest, FileChannel, ToServer } from './messages.ts';
import { streamedFile, type RangeSource } from './streamed-file.ts';

/** Returns a read-only file system that can have one open file at a time. */
export function connectToThread(channel: FileChannel): FileSystem {
  const client = new FileClient(channel);

  return {
    ...callFiles(channel.calls),
    open: (file, range) => ({
      ...streamedFile(new RemoteFile(client, file), file.size, range),
      prefetch: client.prefetch,
    }),
    create: readOnly,
    createExclusive: readOnly,
    move: readOnly,
    delete: readOnly,
    deleteAtMostOnce: readOnly,
    stage: readOnly,
  };
}

/** Sends one request at a time. A new request supersedes the previous one. */
class FileClient {
  readonly ring: RingReader;
  readonly #port: FileChannel['port'];
  #lastId = 0;

  constructor({ port, memory }: FileChannel) {
    this.#port = port;
    this.ring = ringReader(memory);
  }

  request(request: FileRequest): number {
    const id = ++this.#lastId;
    this.#send({ kind: 'request', id, request });
    return id;
  }

  /**
   * Omits the local files, which a task reads itself, and each file's `base`, which can be large.
   */
  readonly prefetch: Prefetch = (all) => {
    const slices = all
      .filter(({ file }) => isUrl(file.location))
      .map(({ file: { base: _base, ...file }, range }) => ({ file, range }));
    this.#send({ kind: 'prefetch', slices });
  };

  wakeWriter(): void {
    if (this.ring.shouldWakeWriter()) this.#send({ kind: 'resume' });
  }

  /** Returns the response to request `id`, or null if it has not arrived. Throws if it failed. */
  pollResponse(id: number): FileResponse | null {
    for (;;) {
      const received = receiveMessageOnPort(this.#port);
      if (received === undefined) return null;
      const response = received.message as FromServer; // only FileServer writes to this port
      if (response.id !== id) continue; // a response to a superseded request
      if (response.kind === 'failed') throw LispingError.from(response.error);
      return response;
    }
  }

  awaitResponse(id: number): FileResponse {
    for (;;) {
      const sequence = this.ring.sequence();
      const response = this.pollResponse(id);
      if (response !== null) return response;
      this.ring.wait(sequence);
    }
  }

  #send(message: ToServer): void {
    this.#port.postMessage(message);
  }
}

class RemoteFile implements RangeSource {
  readonly #client: FileClient;
  readonly #file: FileRef;
  #readId = 0;
  #isDone = false;

  constructor(client: FileClient, file: FileRef) {
    this.#client = client;
    this.#file = file;
  }

  request(range: ByteRange): void {
    this.#readId = this.#client.request({ kind: 'read', file: this.#file, range });
    this.#isDone = false;
    this.#client.awaitResponse(this.#readId); // the ring now holds only this request's bytes
  }

  take(buffer: Uint8Array): number {
    const { ring } = this.#client;
    for (;;) {
      const sequence = ring.sequence();
      const taken = ring.take(buffer);
      if (taken > 0) {
        this.#client.wakeWriter();
        return taken;
      }
      // `done` follows the last byte, so an empty ring with no new notification is a short read.
      this.#isDone ||= this.#client.pollResponse(this.#readId) !== null;
      if (!this.#isDone) ring.wait(sequence);
      else if (ring.sequence() === sequence)
        throw new Error(`The remote file ${this.#file.path} ended early`);
    }
  }

  close(): void {
    this.#client.request({ kind: 'stop' });
  }
}
