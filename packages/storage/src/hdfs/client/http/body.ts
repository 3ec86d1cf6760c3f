// Reads the body of a response, as chunks or as text. A body that stalls or ends before its
// Content-Length is an error, never a short result.
import { errorCode } from '@lisping/core';
import { HttpError, readAtMost } from '@lisping/storage/http';
import type { HttpResponse } from './exchange.ts';
import { HdfsFailure, invalidResponse } from '../failure.ts';

/** A response whose body has been read completely. */
export interface TextResponse {
  /** The responding server, as `host:port`. */
  readonly from: string;
  readonly text: string;
}

/** Yields the chunks of a body. */
export async function* readChunks({ from, body }: HttpResponse): AsyncGenerator<Buffer, void> {
  try {
    yield* body;
  } catch (error) {
    const message =
      error instanceof HttpError && error.timeout !== null
        ? `Timed out after ${error.timeout.milliseconds / 1000} s waiting for data from ${from}`
        : `The response from ${from} was truncated (${errorCode(error)})`;
    const details = { retryAction: 'retry', indeterminate: true, cause: error } as const;
    throw new HdfsFailure('LISPING_E_HDFS_INTERRUPTED', message, details);
  }
}

/** The largest text responses are directory listings, at about 350 bytes per entry. */
const TEXT_BYTES_MAX = 256 * 1024 * 1024;

/** Reads the whole body as UTF-8. */
export async function readText(response: HttpResponse): Promise<string> {
  const text = await readAtMost(readChunks(response), TEXT_BYTES_MAX);
  if (text === null) throw invalidResponse(response.from, `more than ${TEXT_BYTES_MAX} bytes`);
  return text;
}

/** Quotes the first 80 characters of a text on one line, for an error message. */
export function excerpt(text: string): string {
  const line = text.replaceAll(/\s+/g, ' ').trim();
  if (line === '') return '(empty)';
  return JSON.stringify(line.length > 80 ? `${line.slice(0, 80)}…` : line);
}
