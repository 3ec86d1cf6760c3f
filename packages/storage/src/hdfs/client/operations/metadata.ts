// WebHDFS operations that transfer no file data. All of them are idempotent.
import { errorCode } from '@lisping/core';
import type { TextResponse } from '../http/body.ts';
import type { Operation, Requester } from '../http/client.ts';
import { nullIfMissing } from '../exists.ts';
import { invalidResponse, permanentFailure, RejectedOperation, RejectedToken } from '../failure.ts';
import type { BlockLocation, ByteRange, FileStatus, Hdfs } from '../hdfs.ts';
import {
  parseBlockLocations,
  parseBoolean,
  parseListing,
  parsePage,
  parseStatus,
} from '../http/schemas.ts';

export async function statusOf(client: Requester, path: string): Promise<FileStatus> {
  return await client.request(readOperation('GETFILESTATUS', path), (reply) =>
    parseStatus(reply, path),
  );
}

export async function statusOrNull(client: Requester, path: string): Promise<FileStatus | null> {
  return await nullIfMissing(statusOf(client, path));
}

export async function listOf(client: Requester, path: string): Promise<FileStatus[]> {
  return (
    (await listInPages(client, path)) ??
    (await client.request(readOperation('LISTSTATUS', path), (reply) => parseListing(reply, path)))
  );
}

/**
 * Lists a directory as in "Iteratively List a Directory" of Hadoop's WebHDFS.md, since it may have
 * a million entries. Returns null if the server cannot, as before Hadoop 2.9.
 */
async function listInPages(client: Requester, path: string): Promise<FileStatus[] | null> {
  const all: FileStatus[] = [];
  for (;;) {
    const last = all.at(-1)?.path;
    const startafter = last?.slice(last.lastIndexOf('/') + 1);
    const operation = readOperation('LISTSTATUS_BATCH', path, { startafter });
    const page = await requestIfSupported(client, operation, (reply) => parsePage(reply, path));
    if (page === null) return null;
    for (const entry of page.entries) all.push(entry);
    if (!page.hasMore) return all;
    // A gateway that drops `startafter` would send the first page forever.
    if (all.at(-1)?.path === last) return null;
  }
}

export async function makeDirectories(
  client: Requester,
  path: string,
  permission?: string,
): Promise<void> {
  const operation: Operation = {
    method: 'PUT',
    op: 'MKDIRS',
    path,
    parameters: client.chooseMode('directory', permission),
    idempotent: true,
  };
  if (await client.request(operation, parseBoolean)) return;
  throw permanentFailure('LISPING_E_HDFS', `HDFS could not create the directory ${path}`);
}

export async function deletePath(
  client: Requester,
  path: string,
  recursive: boolean,
): Promise<boolean> {
  const operation: Operation = {
    method: 'DELETE',
    op: 'DELETE',
    path,
    parameters: { recursive },
    idempotent: true,
  };
  return await client.request(operation, parseBoolean);
}

export async function locationsOf(
  client: Requester,
  path: string,
  { offset, length }: ByteRange,
): Promise<BlockLocation[]> {
  const operation = readOperation('GET_BLOCK_LOCATIONS', path, { offset, length });
  return await client.request(operation, parseBlockLocations);
}

export async function setTimes(
  client: Requester,
  path: string,
  { modificationTimeMs }: Parameters<Hdfs['setTimes']>[1],
): Promise<void> {
  await setAttribute(client, 'SETTIMES', path, { modificationtime: modificationTimeMs });
}

export async function setPermission(
  client: Requester,
  path: string,
  permission: string,
): Promise<void> {
  await setAttribute(client, 'SETPERMISSION', path, { permission });
}

async function setAttribute(
  client: Requester,
  op: string,
  path: string,
  parameters: NonNullable<Operation['parameters']>,
): Promise<void> {
  const operation: Operation = { method: 'PUT', op, path, parameters, idempotent: true };
  await client.request(operation, ({ from, text }) => {
    // The response has no body. One that has did not come from HDFS.
    if (text !== '') throw invalidResponse(from, `unexpected body for ${op}`);
  });
}

/**
 * Returns null if the server does not offer the operation. A gateway may say so with an error page
 * of its own, or by denying access. The caller's fallback reports a real lack of permission.
 */
export async function requestIfSupported<T>(
  client: Requester,
  operation: Operation,
  read: (reply: TextResponse) => T,
): Promise<T | null> {
  if (client.unsupported.has(operation.op)) return null;
  try {
    return await client.request({ ...operation, hasFallback: true }, read);
  } catch (error) {
    const code = errorCode(error);
    if (code === 'LISPING_E_HDFS_DENIED' && !(error instanceof RejectedToken)) return null;
    if (!(error instanceof RejectedOperation) && code !== 'LISPING_E_HDFS_BAD_RESPONSE')
      throw error;
    client.unsupported.add(operation.op);
    return null;
  }
}

export function readOperation(
  op: string,
  path: string,
  parameters: Operation['parameters'] = {},
): Operation {
  return { method: 'GET', op, path, parameters, idempotent: true };
}
