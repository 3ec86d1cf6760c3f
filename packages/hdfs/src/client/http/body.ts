// Reads the body of a response, as chunks or as text. A body that stalls or ends before its
// Content-Length is an error, never a short result.
import { errorCode } from '@lisping/core';
import type { HttpResponse } from './exchange.ts';
import { HdfsFailure, invalidResponse } from '../failure.ts';

/** A response whose body has been read completely. */
export interface TextResponse {
  /** The responding server, as `host:port`. */
  readonly from: string;
  readonly text: string;
}

/** Yields the chunks of a body. Time spent in the consumer does not count toward the timeout. */
export async function* readChunks(
  { from, body }: HttpResponse,
  idleTimeoutMs: number,
): AsyncGenerator<Buffer, void, undefined> {
  let isWaiting = true;
  const timer = setTimeout(() => {
    if (isWaiting) body.destroy(idleTimeoutError(from, idleTimeoutMs));
  }, idleTimeoutMs);
  try {
    const chunks: AsyncIterable<Buffer> = body; // no encoding was set
    for await (const chunk of chunks) {
      isWaiting = false;
      yield chunk;
      isWaiting = true;
      timer.refresh();
    }
  } catch (error) {
    throw error instanceof Error ? truncatedError(error, from) : error;
  } finally {
    clearTimeout(timer);
    body.destroy();
  }
}

function idleTimeoutError(from: string, ms: number): HdfsFailure {
  const message = `Timed out after ${ms / 1000} s waiting for data from ${from}`;
  return new HdfsFailure('LISPING_E_HDFS_INTERRUPTED', message, {
    retryAction: 'retry',
    indeterminate: true,
  });
}

function truncatedError(error: Error, from: string): HdfsFailure {
  if (error instanceof HdfsFailure) return error;
  const message = `The response from ${from} was truncated (${errorCode(error)})`;
  const details = { retryAction: 'retry', indeterminate: true, cause: error } as const;
  return new HdfsFailure('LISPING_E_HDFS_INTERRUPTED', message, details);
}

/** The largest text responses are directory listings, at about 350 bytes per entry. */
const TEXT_BYTES_MAX = 256 * 1024 * 1024;

/** Reads the whole body as UTF-8. */
export async function readText(response: HttpResponse, idleTimeoutMs: number): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of readChunks(response, idleTimeoutMs)) {
    bytes += chunk.length;
    if (bytes > TEXT_BYTES_MAX)
      throw invalidResponse(response.from, `more than ${TEXT_BYTES_MAX} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}

/** Quotes the first 80 characters of a text on one line, for an error message. */
export function excerpt(text: string): string {
  const line = text.replaceAll(/\s+/g, ' ').trim();
  if (line === '') return '(empty)';
  return JSON.stringify(line.length > 80 ? `${line.slice(0, 80)}…` : line);
}
