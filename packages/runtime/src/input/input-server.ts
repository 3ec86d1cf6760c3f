// Serves remote input to a worker thread that blocks on its reads. The server needs a free event
// loop, so `lisping run` runs it on the main thread.
import { toLispingError } from '@lisping/core';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { createRingMemory, ringWriter, type RingWriter } from './byte-ring.ts';
import type {
  InputResponse,
  InputRequest,
  RemoteFiles,
  InputChannel,
  ToServer,
} from './remote-input.ts';

export interface InputServerHandle {
  /** The worker's end. Its port must be in the worker's transfer list. */
  readonly channel: InputChannel;
  /** Cancels the current read and stops responding. */
  close(): void;
}

export function serveInput(input: RemoteFiles): InputServerHandle {
  const memory = createRingMemory();
  const { port1, port2 } = new MessageChannel();
  const server = new InputServer(input, port1, ringWriter(memory));
  port1.on('message', (message: ToServer) => server.onMessage(message));
  return { channel: { port: port2, memory }, close: () => server.close() };
}

class InputServer {
  readonly #input: RemoteFiles;
  readonly #port: MessagePort;
  readonly #ring: RingWriter;
  /** The id of the latest request. Earlier requests must stop writing to the ring. */
  #current = 0;
  #resumeWriter: () => void = () => undefined;

  constructor(input: RemoteFiles, port: MessagePort, ring: RingWriter) {
    this.#input = input;
    this.#port = port;
    this.#ring = ring;
  }

  onMessage(message: ToServer): void {
    if (message.kind === 'request') {
      this.#current = message.id;
      void this.#reply(message.id, message.request);
    }
    this.#resumeWriter();
  }

  close(): void {
    this.#current = -1;
    this.#port.close();
    this.#resumeWriter();
  }

  async #reply(id: number, request: InputRequest): Promise<void> {
    try {
      await this.#handle(id, request);
      this.#send(id, { kind: 'done' });
    } catch (error) {
      this.#send(id, {
        kind: 'failed',
        error: toLispingError(error).toJSON(),
      });
    }
  }

  async #handle(id: number, request: InputRequest): Promise<void> {
    switch (request.kind) {
      case 'read':
        await this.#read(id, request);
        return;
      case 'verify':
        await this.#input.verify(request.file);
        return;
      case 'stop':
        return;
    }
  }

  async #read(id: number, request: InputRequest & { kind: 'read' }): Promise<void> {
    this.#ring.reset();
    this.#send(id, { kind: 'started' });
    const { file, offset, length } = request;
    for await (const chunk of this.#input.read(file, offset, length)) {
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

  #send(id: number, response: InputResponse): void {
    if (this.#current !== id) return;
    this.#port.postMessage({ id, ...response });
    this.#ring.notify();
  }
}
