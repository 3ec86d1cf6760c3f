// The non-blocking calls of a thread to the file systems of another. Any number may be in flight.
import type { MessagePort } from 'node:worker_threads';
import { LispingError, toLispingError, type ByteRange, type ErrorReport } from '@lisping/core';
import type { DirectoryEntry, FileRef, FileStatus, FileSystem } from '../file-system.ts';

export type CalledFiles = Pick<FileSystem, 'status' | 'list' | 'read'>;

type Call =
  | { readonly kind: 'status' | 'list'; readonly location: string }
  /** Asks for the next chunk. The first call with a number `stream` starts the transfer. */
  | {
      readonly kind: 'read';
      readonly stream: number;
      readonly file: FileRef;
      readonly range: ByteRange;
    }
  | { readonly kind: 'close'; readonly stream: number };

interface Results {
  readonly status: FileStatus | null;
  readonly list: DirectoryEntry[] | null;
  /** Null follows the last chunk. */
  readonly read: Uint8Array | null;
  readonly close: null;
}

interface Request {
  readonly id: number;
  readonly call: Call;
}

type Response = { readonly id: number } & (
  { readonly result: Results[keyof Results] } | { readonly error: ErrorReport }
);

/** Calls the files that `serveCalls` serves at the other end of `port`. */
export function callFiles(port: MessagePort): CalledFiles {
  const pending = new Map<number, (response: Response) => void>();
  let lastId = 0;
  port.on('message', (response: Response) => pending.get(response.id)?.(response));
  port.unref(); // only a pending call keeps the thread alive

  const send = async <C extends Call>(call: C): Promise<Results[C['kind']]> => {
    const request: Request = { id: ++lastId, call };
    const response = await new Promise<Response>((resolve) => {
      pending.set(request.id, resolve);
      port.ref();
      port.postMessage(request);
    });
    pending.delete(request.id);
    if (pending.size === 0) port.unref();
    if ('error' in response) throw LispingError.from(response.error);
    return response.result as Results[C['kind']]; // the kind of a call determines its result
  };
  return {
    status: (location) => send({ kind: 'status', location }),
    list: (location) => send({ kind: 'list', location }),
    async *read(file, range) {
      const stream = ++lastId;
      const next = (): Promise<Uint8Array | null> => send({ kind: 'read', stream, file, range });
      try {
        for (let chunk = await next(); chunk !== null; chunk = await next()) yield chunk;
      } finally {
        await send({ kind: 'close', stream });
      }
    },
  };
}

/** Returns a function that cancels the transfers and stops responding. */
export function serveCalls(files: CalledFiles, port: MessagePort): () => void {
  const streams = new Map<number, AsyncIterator<Uint8Array, void>>();
  const closeStream = async (stream: number): Promise<null> => {
    const chunks = streams.get(stream);
    streams.delete(stream);
    await chunks?.return?.();
    return null;
  };
  const handle = async (call: Call): Promise<Results[keyof Results]> => {
    if (call.kind === 'close') return await closeStream(call.stream);
    if (call.kind !== 'read') return await files[call.kind](call.location);
    const chunks =
      streams.get(call.stream) ?? files.read(call.file, call.range)[Symbol.asyncIterator]();
    streams.set(call.stream, chunks);
    const next = await chunks.next();
    // A message would copy the whole buffer of which the chunk is a view.
    return next.done === true ? null : new Uint8Array(next.value);
  };
  const respond = (response: Response): void => port.postMessage(response);
  port.on('message', ({ id, call }: Request) => {
    handle(call).then(
      (result) => respond({ id, result }),
      (error: unknown) => respond({ id, error: toLispingError(error).toJSON() }),
    );
  });
  return () => {
    port.close();
    void Promise.allSettled([...streams.keys()].map(closeStream));
  };
}
