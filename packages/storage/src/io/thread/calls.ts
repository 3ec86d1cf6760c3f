// The non-blocking calls of a thread to the file systems of another. Any number may be in flight.
import type { MessagePort } from 'node:worker_threads';
import {
  assert,
  LispingError,
  toLispingError,
  type ByteRange,
  type ErrorReport,
} from '@lisping/core';
import type { DirectoryEntry, FileRef, FileStatus, FileSystem } from '../file-system.ts';
import type { Metastore, MetastorePartition, MetastoreTable, TableName } from '../metastore.ts';

export type CalledFiles = Pick<FileSystem, 'status' | 'list' | 'read' | 'openMetastore'>;

type MetastoreCall =
  | { readonly kind: 'hasMetastore' }
  | { readonly kind: 'getTable' | 'listPartitionNames'; readonly name: TableName }
  | {
      readonly kind: 'getPartitions';
      readonly name: TableName;
      readonly partitions: readonly string[];
    };

type Call =
  | MetastoreCall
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
  readonly hasMetastore: boolean;
  readonly getTable: MetastoreTable | null;
  readonly listPartitionNames: string[];
  readonly getPartitions: MetastorePartition[];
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
  const metastore: Metastore = {
    getTable: (name) => send({ kind: 'getTable', name }),
    listPartitionNames: (name) => send({ kind: 'listPartitionNames', name }),
    getPartitions: (name, partitions) => send({ kind: 'getPartitions', name, partitions }),
    registerPartitions: readOnly,
    dropPartitions: readOnly,
    clearStatistics: readOnly,
  };
  return {
    openMetastore: async () => ((await send({ kind: 'hasMetastore' })) ? metastore : null),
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

export function readOnly(): never {
  throw new Error('The files of another thread are read-only');
}

async function callMetastore(
  files: CalledFiles,
  call: MetastoreCall,
): Promise<Results[MetastoreCall['kind']]> {
  const metastore = (await files.openMetastore?.()) ?? null;
  if (call.kind === 'hasMetastore') return metastore !== null;
  assert(metastore !== null, 'a thread calls only a metastore that exists');
  if (call.kind === 'getPartitions')
    return await metastore.getPartitions(call.name, call.partitions);
  return await metastore[call.kind](call.name);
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
  const readChunk = async (call: Extract<Call, { kind: 'read' }>): Promise<Results['read']> => {
    const chunks = streams.getOrInsertComputed(call.stream, () =>
      files.read(call.file, call.range)[Symbol.asyncIterator](),
    );
    const next = await chunks.next();
    // A message would copy the whole buffer of which the chunk is a view.
    return next.done === true ? null : new Uint8Array(next.value);
  };
  const handle = async (call: Call): Promise<Results[keyof Results]> => {
    switch (call.kind) {
      case 'status':
      case 'list':
        return await files[call.kind](call.location);
      case 'read':
        return await readChunk(call);
      case 'close':
        return await closeStream(call.stream);
      case 'hasMetastore':
      case 'getTable':
      case 'listPartitionNames':
      case 'getPartitions':
        return await callMetastore(files, call);
    }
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
