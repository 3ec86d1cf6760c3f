// Creates a file atomically: write to a temporary path, verify the length, then rename.
//
// A DataNode can start creating a file long after the client has timed out. So each attempt uses a
// different name, or a late first attempt could truncate the second. All attempts go into one
// temporary directory; once that is deleted, late attempts cannot reach the final path.
import { readFailure, type Client, type Operation, type Requester } from '../http/client.ts';
import { excerpt, readText } from '../http/body.ts';
import { withDataNode } from '../http/data-node.ts';
import { alreadyExistsError, HdfsFailure, invalidResponse } from '../failure.ts';
import type { ByteSource, CreateOptions, FileStatus } from '../hdfs.ts';
import { parentOf } from '../hdfs-path.ts';
import { temporaryPathIn } from '../temporary-path.ts';
import { deletePath, makeDirectories, statusOf, statusOrNull } from './metadata.ts';
import type { DataLocation } from '../http/redirect.ts';
import { renamePath } from './rename.ts';
import { isSameFile } from '../http/schemas.ts';

export async function createFile(
  client: Client,
  path: string,
  source: ByteSource,
  options: CreateOptions,
): Promise<FileStatus> {
  const { overwrite = false, inPlace = false } = options;
  // An in-place write skips the check: the NameNode rejects an existing path anyway.
  const isFree = (inPlace && !overwrite) || (await isNameFree(client, path, overwrite));
  if (!inPlace || !isFree) return await writeAndRename(client, path, source, options);
  try {
    return await writeAndVerify(
      client,
      { nextPath: () => path, idempotent: false },
      source,
      options,
    );
  } catch (error) {
    if (!(error instanceof HdfsFailure) || !error.indeterminate) throw error;
    client.onWait(`${error.message}; rewriting ${path}`);
    // Overwrite what the failed attempt left. If it arrives late, it cannot overwrite the new file.
    return await writeAndRename(client, path, source, { ...options, overwrite: true });
  }
}

/**
 * Returns true if nothing is at `path`, and false if a file is there that may be overwritten.
 * Otherwise it throws, before any data is sent. The final rename settles a race with another
 * writer.
 */
export async function isNameFree(
  client: Requester,
  path: string,
  overwrite: boolean,
): Promise<boolean> {
  const existing = await statusOrNull(client, path);
  if (existing === null) return true;
  if (overwrite && existing.kind !== 'directory') return false;
  throw alreadyExistsError(existing.kind, path);
}

async function writeAndRename(
  client: Client,
  path: string,
  source: ByteSource,
  options: CreateOptions,
): Promise<FileStatus> {
  const directory = temporaryPathIn(parentOf(path));
  let written: FileStatus | null = null;
  try {
    await makeDirectories(client, directory);
    const names = { nextPath: () => temporaryPathIn(directory), idempotent: true };
    written = await writeAndVerify(client, names, source, options);
    await renamePath(client, written, path, options.overwrite ?? false);
  } catch (error) {
    await removeTemporary(client, directory);
    if (written === null || !(error instanceof HdfsFailure) || !error.indeterminate) throw error;
    // With the directory gone, a pending rename can no longer happen, so this check is final.
    if (!(await isAtPath(client, written, path))) throw error;
    return { ...written, path };
  }
  await removeTemporary(client, directory);
  return { ...written, path };
}

async function isAtPath(client: Client, file: FileStatus, path: string): Promise<boolean> {
  const existing = await statusOrNull(client, path);
  return existing !== null && isSameFile(existing, file);
}

async function writeAndVerify(
  client: Client,
  { nextPath, idempotent }: { readonly nextPath: () => string; readonly idempotent: boolean },
  source: ByteSource,
  { permission, blockSize }: CreateOptions,
): Promise<FileStatus> {
  const creating = (): Operation => ({
    method: 'PUT',
    op: 'CREATE',
    path: nextPath(),
    // Both are false, or a late attempt could truncate a file or recreate the directory. HttpFS
    // ignores `createparent` (HttpFSServer.java), so there it can leave a hidden directory behind.
    parameters: {
      overwrite: false,
      createparent: false,
      ...client.chooseMode('file', permission),
      replication: client.replication,
      blocksize: blockSize,
    },
    idempotent,
  });
  return await withDataNode(client, creating, async (location, operation) => {
    const sent = await sendTo(client, location, operation, source);
    const status = await statusAfterWrite(client, operation.path);
    if (status.length === sent) return status;
    throw lengthMismatchError(operation.path, status.length, sent);
  });
}

/** Gets the status after a write. A failure here is indeterminate, because the data was sent. */
async function statusAfterWrite(client: Client, path: string): Promise<FileStatus> {
  try {
    return await statusOf(client, path);
  } catch (error) {
    if (!(error instanceof HdfsFailure)) throw error;
    const { code, message, hint, retryAction } = error;
    throw new HdfsFailure(code, message, { hint, retryAction, indeterminate: true, cause: error });
  }
}

/** Uploads the data. Returns the number of bytes once the server has acknowledged them. */
async function sendTo(
  client: Client,
  location: DataLocation,
  operation: Operation,
  source: ByteSource,
): Promise<number> {
  const { method, op } = operation;
  if (location.kind === 'inline') {
    await readText(location.response);
    throw invalidResponse(location.response.from, `${op} succeeded before any data was sent`);
  }
  const { server, target } = location;
  const call = { method, server, target, credentials: client.credentialsFor(server) };
  const response = await client.transport.call(call, source);
  if (response.status !== 201) throw await readFailure(response, operation);
  const body = await readText(response);
  if (response.sent === null) {
    throw invalidResponse(response.from, `unexpected acknowledgment of ${op}: ${excerpt(body)}`);
  }
  return response.sent;
}

function lengthMismatchError(path: string, length: number, sent: number): HdfsFailure {
  const message = `HDFS acknowledged ${sent} bytes, but ${path} has ${length}`;
  return new HdfsFailure('LISPING_E_HDFS_INTERRUPTED', message, {
    retryAction: 'retry',
    indeterminate: true,
  });
}

async function removeTemporary(client: Client, directory: string): Promise<void> {
  try {
    await deletePath(client, directory, true);
  } catch (error) {
    // After a permanent error, such as permission denied, the directory cannot have been created.
    if (error instanceof HdfsFailure && error.retryAction === 'fail') return;
    client.onWait(`Could not delete the temporary directory ${directory}`);
  }
}
