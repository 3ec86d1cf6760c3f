// The messages between a thread that serves remote file systems and a thread that blocks on them.
import type { MessagePort } from 'node:worker_threads';
import type { ByteRange, ErrorReport, FileSlice } from '@lisping/core';
import type { FileRef } from '../file-system.ts';
import type { RingMemory } from './byte-ring.ts';

/** Blocking reads have a port for messages, and a ring buffer for data. */
export interface FileChannel {
  readonly port: MessagePort;
  readonly memory: RingMemory;
  /** The port for all other calls, which do not block. */
  readonly calls: MessagePort;
}

/** Returns what must be in the transfer list if this end of a channel goes to another thread. */
export function portsOf({ port, calls }: FileChannel): MessagePort[] {
  return [port, calls];
}

export type FileRequest =
  | { readonly kind: 'read'; readonly file: FileRef; readonly range: ByteRange }
  /** Cancels the current read. */
  | { readonly kind: 'stop' };

/** `resume` tells a blocked writer that the ring has room again. */
export type ToServer =
  | { readonly kind: 'resume' }
  | { readonly kind: 'prefetch'; readonly slices: readonly FileSlice<FileRef>[] }
  | { readonly kind: 'request'; readonly id: number; readonly request: FileRequest };

/** A response to request `id`. A read gets `started`, then its bytes in the ring, then `done`. */
export type FromServer = { readonly id: number } & FileResponse;

export type FileResponse =
  { readonly kind: 'started' | 'done' } | { readonly kind: 'failed'; readonly error: ErrorReport };
