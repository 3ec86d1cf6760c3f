// A task process's side of the pipes to its replica. All I/O is blocking, because the job's
// functions are synchronous.
import { readSync, writeSync } from 'node:fs';
import { Writable } from 'node:stream';
import type { ByteRange } from '@lisping/core';
import { streamedFile, type OpenFile, type Prefetch } from '@lisping/storage/io';
import {
  decodeHeader,
  encodeFrame,
  encodeMessage,
  FRAME_HEADER_BYTES,
  FROM_REPLICA_FD,
  TO_REPLICA_FD,
  type Frame,
  type TaskMessage,
  type TaskOrder,
} from './messages.ts';

const PAYLOAD_BYTES_MAX = 2 ** 20;

/** The bytes of the current frame from the replica that have not been read. */
let unread = 0;
/** The bytes of the requested range that have not been read. */
let requested = 0;

export function send(message: TaskMessage): void {
  write(encodeMessage(message));
}

export function sendBytes(kind: 'output' | 'results' | 'print', bytes: Uint8Array): void {
  for (let at = 0; at < bytes.length; at += PAYLOAD_BYTES_MAX)
    write(encodeFrame(kind, bytes.subarray(at, at + PAYLOAD_BYTES_MAX)));
}

/**
 * Sends what the job prints as frames. These keep their order and precede the attempt's result,
 * whereas Node's own streams buffer their writes, and lose them if the process dies.
 */
export function redirectPrinting(): void {
  for (const [name, fd] of Object.entries({ stdout: 1, stderr: 2 })) {
    const stream = new Writable({
      write(chunk: Buffer, _encoding, done) {
        sendBytes('print', chunk);
        done();
      },
    });
    Object.defineProperty(process, name, { value: Object.assign(stream, { fd }) });
  }
}

/** Waits for the next order. It skips any input that the previous attempt did not need. */
export function receiveOrder(): TaskOrder {
  do readFully(unread);
  while (readHeader() !== 'message');
  const json = readFully(unread).toString();
  unread = requested = 0;
  return JSON.parse(json) as TaskOrder; // written by the replica
}

/**
 * Opens an input file of the current map, whose bytes come from the replica. `location` is the
 * file's position in the task's split. The replica detects whether the file changes.
 */
export const openInput: OpenFile = ({ size, location }, opened) => {
  const request = (range: ByteRange): void => {
    while (requested > 0) readInput(Buffer.allocUnsafe(Math.min(requested, PAYLOAD_BYTES_MAX)));
    requested = range.length;
    send({ kind: 'read', ...range, file: Number(location) });
  };
  return { ...streamedFile({ request, take: readInput, close() {} }, size, opened), prefetch };
};

const prefetch: Prefetch = (slices) => {
  const ranges = slices.map(({ file, range }) => ({ ...range, file: Number(file.location) }));
  send({ kind: 'prefetch', ranges });
};

function readInput(buffer: Uint8Array): number {
  while (unread === 0) readHeader();
  const got = read(buffer.subarray(0, unread));
  unread -= got;
  requested -= got;
  return got;
}

function readHeader(): Frame['kind'] | undefined {
  const { kind, length } = decodeHeader(readFully(FRAME_HEADER_BYTES));
  unread = length;
  return kind;
}

function readFully(length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  for (let done = 0; done < length;) done += read(bytes.subarray(done));
  return bytes;
}

function read(buffer: Uint8Array): number {
  const got = readSync(FROM_REPLICA_FD, buffer);
  if (got === 0) process.exit(1); // the replica has died
  return got;
}

function write(bytes: Buffer): void {
  for (let done = 0; done < bytes.length;) done += writeSync(TO_REPLICA_FD, bytes, done);
}
