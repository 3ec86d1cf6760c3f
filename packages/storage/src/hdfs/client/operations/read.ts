// Reads a byte range. An HTTP body can end early without an error, so the file length from the
// NameNode decides whether a read is complete. An interrupted read resumes at the same offset,
// provided that the file has not changed.
import { shellCommand } from '@lisping/core';
import type { Checksum, Speculation } from '@lisping/storage/io';
import { readChunks } from '../http/body.ts';
import {
  readFailure,
  readSuccess,
  type Client,
  type Operation,
  type Requester,
} from '../http/client.ts';
import { fetchFrom, withDataNode } from '../http/data-node.ts';
import type { HttpResponse } from '../http/exchange.ts';
import { HdfsFailure, invalidResponse, permanentFailure } from '../failure.ts';
import type { FileVersion, OpenOptions } from '../hdfs.ts';
import { readOperation, statusOf } from './metadata.ts';
import { isSameFile, parseChecksum } from '../http/schemas.ts';
import { createRetryPolicy, backOff } from '../http/retry.ts';

export async function* readRange(
  shared: Client,
  path: string,
  { offset = 0, length, status, speculation }: OpenOptions,
): AsyncGenerator<Buffer, void, undefined> {
  const client = speculation === undefined ? shared : forSpeculation(shared, speculation);
  const file = status ?? (await statusOf(client, path));
  if (file.kind === 'directory') {
    const hint = `Name a file instead. To list the directory, run ${shellCommand`lisping hdfs ls ${path}`}.`;
    throw permanentFailure('LISPING_E_HDFS', `${path} is a directory`, hint);
  }
  const end = Math.min(file.length, offset + (length ?? file.length));
  const policy = createRetryPolicy(client.retry);
  let at = offset;
  while (at < end) {
    const response = await openAt(client, path, at, end - at);
    try {
      for await (const chunk of readChunks(response)) {
        if (at + chunk.length > end)
          throw invalidResponse(response.from, 'more data than requested');
        at += chunk.length;
        policy.reset();
        yield chunk;
      }
      if (at < end) throw truncatedError(path, at, end);
    } catch (error) {
      if (!(error instanceof HdfsFailure)) throw error;
      const backoffMs = policy.nextBackoff(error);
      if (backoffMs === null) throw error;
      await backOff(error, backoffMs, client.onWait);
      await assertUnchanged(client, file);
    }
  }
  // If the file was replaced by a longer one, the bytes above are only a prefix of the new file.
  await assertUnchanged(client, file);
}

/** Like a read, this request is redirected to a DataNode. */
export async function readChecksum(client: Client, path: string): Promise<Checksum> {
  const asking = (): Operation => readOperation('GETFILECHECKSUM', path);
  return await withDataNode(client, asking, async (location, operation) => {
    const response = await fetchFrom(client, location);
    return parseChecksum(await readSuccess(response, operation));
  });
}

/** Returns a client whose requests to DataNodes can be cancelled, and are not retried. */
function forSpeculation(client: Client, { signal }: Speculation): Client {
  const { retry, transport } = client;
  return {
    ...client,
    retry: { ...retry, maxAttempts: 1, unavailableTimeoutMs: 0 },
    transport: { ...transport, call: (call) => transport.call({ ...call, signal }) },
  };
}

export async function openAt(
  client: Client,
  path: string,
  at: number,
  requested: number,
): Promise<HttpResponse> {
  const opening = (): Operation => readOperation('OPEN', path, { offset: at, length: requested });
  return await withDataNode(client, opening, async (location, operation) => {
    const response = await fetchFrom(client, location);
    if (response.status !== 200) throw await readFailure(response, operation);
    return validateHeaders(response, requested);
  });
}

/** Rejects a response that is not the requested data, such as a proxy's login page. */
function validateHeaders(response: HttpResponse, requested: number): HttpResponse {
  const type = response.headers['content-type'] ?? '';
  const announced = response.headers['content-length'];
  const isData = type.startsWith('application/octet-stream');
  if (isData && (announced === undefined || Number(announced) <= requested)) return response;
  response.body.destroy();
  const what = isData
    ? `expected ${requested} bytes, got ${announced}`
    : `unexpected content type "${type}"`;
  throw invalidResponse(response.from, what);
}

function truncatedError(path: string, at: number, end: number): HdfsFailure {
  const message = `Reading ${path} ended early, at byte ${at} of ${end}`;
  return new HdfsFailure('LISPING_E_HDFS_INTERRUPTED', message, { retryAction: 'retry' });
}

/** Prevents joining bytes from two versions of a file. */
export async function assertUnchanged(client: Requester, before: FileVersion): Promise<void> {
  const now = await statusOf(client, before.path);
  if (isSameFile(before, now)) return;
  throw permanentFailure(
    'LISPING_E_INPUT_CHANGED',
    `${before.path} changed while it was being read`,
    'Wait until the file is no longer being written, then try again.',
  );
}
