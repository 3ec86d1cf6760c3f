// The interface of asynchronous input sources, and the messages between the main thread, which
// reads them, and the worker thread, which blocks until the data arrives.
import type { ErrorReport, InputFile, WalkOptions } from '@lisping/core';
import type { MessagePort } from 'node:worker_threads';
import type { RingMemory } from './byte-ring.ts';

/** Identifies one version of a remote file on any machine. */
export interface RemoteLocation {
  /** Names exactly one file. It is not a glob. */
  readonly url: string;
  readonly version: string;
}

/** A source of inputs that are named by URLs, such as HDFS. */
export interface RemoteInput {
  /** Resolves a URL, which may be a glob, by Hadoop's rules. */
  resolve(url: string, options?: WalkOptions): Promise<readonly InputFile[]>;
  /** Describes a resolved file, so that another machine can `reopen` it. */
  locate(file: InputFile): RemoteLocation;
  /** Resolves the file that `locate` described. Throws if it has changed since. */
  reopen(location: RemoteLocation): Promise<InputFile>;
  /** Yields exactly `length` bytes, or throws. Ending the iteration early cancels the transfer. */
  read(file: InputFile, offset: number, length: number): AsyncIterable<Uint8Array, void, undefined>;
  /** Throws if the file has changed since it was resolved. */
  verify(file: InputFile): Promise<void>;
  /**
   * Returns opaque, secret credentials with which another machine can read the resolved files, or
   * null if it needs none.
   */
  delegate(): Promise<string | null>;
  /** Invalidates a result of `delegate`. It also works after `close`. */
  revoke(credentials: string): Promise<void>;
  /** Closes the connections, and releases the credentials that were used for reading. */
  close(): Promise<void>;
}

/** Reads the remote files that a run has resolved, by their `remoteId`. */
export interface RemoteFiles {
  read(remoteId: number, offset: number, length: number): ReturnType<RemoteInput['read']>;
  verify(remoteId: number): Promise<void>;
}

/** The worker's end of the connection: a port for messages and a ring buffer for data. */
export interface InputChannel {
  readonly port: MessagePort;
  readonly memory: RingMemory;
}

/** `file` is the `remoteId` of a resolved file. */
export type InputRequest =
  | {
      readonly kind: 'read';
      readonly file: number;
      readonly offset: number;
      readonly length: number;
    }
  | { readonly kind: 'verify'; readonly file: number }
  /** Cancels the current read. */
  | { readonly kind: 'stop' };

/** `resume` tells a blocked writer that the ring has room again. */
export type ToServer =
  | { readonly kind: 'resume' }
  | { readonly kind: 'request'; readonly id: number; readonly request: InputRequest };

/** A response to request `id`. A read gets `started`, then its bytes in the ring, then `done`. */
export type FromServer = { readonly id: number } & InputResponse;

export type InputResponse =
  | { readonly kind: 'started' }
  | { readonly kind: 'done' }
  | { readonly kind: 'failed'; readonly error: ErrorReport };
