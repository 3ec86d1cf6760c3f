// The messages between a thread that serves remote file systems and a thread that blocks on them.
import type { MessagePort } from 'node:worker_threads';
import type { ByteRange, ErrorReport } from '@lisping/core';
import type { FileRef } from '../file-system.ts';
import type { RingMemory } from './byte-ring.ts';

/** A port for messages, and a ring buffer for data. */
export interface FileChannel {
  readonly port: MessagePort;
  readonly memory: RingMemory;
}

export type FileRequest =
  | { readonly kind: 'read'; readonly file: FileRef; readonly range: ByteRange }
  | { readonly kind: 'status' | 'list'; readonly location: string }
  /** Cancels the current read. */
  | { readonly kind: 'stop' };

/** `resume` tells a blocked writer that the ring has room again. */
export type ToServer =
  | { readonly kind: 'resume' }
  | { readonly kind: 'request'; readonly id: number; readonly request: FileRequest };

/** A response to request `id`. A read gets `started`, then its bytes in the ring, then `done`. */
export type FromServer = { readonly id: number } & FileResponse;

export type FileResponse =
  | { readonly kind: 'started' }
  | { readonly kind: 'done'; readonly result: unknown }
  | { readonly kind: 'failed'; readonly error: ErrorReport };
