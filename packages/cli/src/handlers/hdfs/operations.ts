// Implements the `lisping hdfs` subcommands on the WebHDFS client.
import { setTimeout as sleep } from 'node:timers/promises';
import { usageError, type LispingError } from '@lisping/core';
import {
  download,
  createHdfsResolver,
  upload,
  removePath,
  resolveUser,
  selectClient,
  type Hdfs,
} from '@lisping/storage/hdfs';
import { writeToStdout } from '@lisping/runtime/host/stdout';
import type { CommandIO } from '../../lifecycle.ts';
import { failure, interrupted, success, type Outcome } from '../../outcome.ts';
import { formatListing, formatPaths, formatTransfers } from '../../render/hdfs.ts';
import { forEachPath } from './for-each-path.ts';
import { expandGlobs, type Resolve } from './sources.ts';
import { needsDirectory, requireHdfsDirectory, requireLocalDirectory } from './target.ts';

/** How long Ctrl-C waits for a partly written file to be deleted. */
const CLEANUP_TIMEOUT_MS = 10_000;

interface HdfsFlags {
  readonly namenode: string | undefined;
}

type TransferFlags = HdfsFlags & { readonly overwrite: boolean };

/** What an operation did. If `error` is set, `json` and `text` cover the paths that succeeded. */
interface OperationResult {
  readonly json: object;
  readonly text: string;
  readonly error: LispingError | undefined;
}

export function ls(paths: readonly string[], flags: HdfsFlags, io: CommandIO): Promise<Outcome> {
  const given = paths.length === 0 ? [''] : paths;
  return withHdfs('ls', given, flags, io, async (resolve, signal) => {
    const targets =
      paths.length === 0 ? given : await expandGlobs(paths, resolve, io.progress.note);
    const { results, error } = await forEachPath(targets, signal, (target) => {
      const { hdfs, path } = resolve(target);
      return hdfs.list(path);
    });
    const files = results.flat();
    return { json: { files }, text: formatListing(files, io.stdout), error };
  });
}

export function put(
  sources: readonly string[],
  target: string,
  flags: TransferFlags,
  io: CommandIO,
): Promise<Outcome> {
  return withHdfs('put', [target], flags, io, async (resolve, signal) => {
    const { hdfs, path } = resolve(target);
    if (needsDirectory(sources, target)) await requireHdfsDirectory(hdfs, path);
    const { results, error } = await forEachPath(sources, signal, (source) =>
      upload(hdfs, source, path, { overwrite: flags.overwrite, stop: signal }),
    );
    const files = results.flat();
    return { json: { files }, text: formatTransfers(files), error };
  });
}

export function get(
  paths: readonly string[],
  target: string,
  flags: TransferFlags,
  io: CommandIO,
): Promise<Outcome> {
  return withHdfs('get', paths, flags, io, async (resolve, signal) => {
    const sources = await expandGlobs(paths, resolve, io.progress.note);
    if (needsDirectory(sources, target)) await requireLocalDirectory(target);
    const { results, error } = await forEachPath(sources, signal, (source) => {
      const { hdfs, path } = resolve(source);
      return download(hdfs, path, target, { overwrite: flags.overwrite, stop: signal });
    });
    const files = results.flat();
    return { json: { files }, text: formatTransfers(files), error };
  });
}

export function cat(paths: readonly string[], flags: HdfsFlags, io: CommandIO): Promise<Outcome> {
  return withHdfs('cat', paths, flags, io, async (resolve, signal) => {
    if (io.json) {
      const hint = 'Omit --json, or download the file with `lisping hdfs get`.';
      throw usageError('"lisping hdfs cat" does not support --json', hint);
    }
    let isWritable = true;
    const sources = await expandGlobs(paths, resolve, io.progress.note);
    const { error } = await forEachPath(sources, signal, async (source) => {
      if (!isWritable) return;
      const { hdfs, path } = resolve(source);
      const status = await hdfs.status(path);
      if (status.kind === 'file') await hdfs.assertClosed(status);
      for await (const chunk of hdfs.open(path, { status })) {
        isWritable = (await writeToStdout(chunk)) === null; // signals.ts reports the error
        if (!isWritable || signal.aborted) return;
      }
    });
    return { json: {}, text: '', error };
  });
}

export function rm(
  paths: readonly string[],
  flags: HdfsFlags & { readonly recursive: boolean },
  io: CommandIO,
): Promise<Outcome> {
  return withHdfs('rm', paths, flags, io, async (resolve, signal) => {
    const targets = await expandGlobs(paths, resolve, io.progress.note);
    const { results: deleted, error } = await forEachPath(targets, signal, (target) => {
      const { hdfs, path } = resolve(target);
      return removePath(hdfs, path, { recursive: flags.recursive });
    });
    return { json: { deleted }, text: formatPaths('Deleted', deleted), error };
  });
}

export function mkdir(paths: readonly string[], flags: HdfsFlags, io: CommandIO): Promise<Outcome> {
  return withHdfs('mkdir', paths, flags, io, async (resolve, signal) => {
    const { results: created, error } = await forEachPath(paths, signal, async (target) => {
      const { hdfs, path } = resolve(target);
      await hdfs.mkdirs(path);
      return path;
    });
    return { json: { created }, text: formatPaths('Created', created), error };
  });
}

/** Runs an operation on the HDFS `paths` with one client per cluster, and aborts it on Ctrl-C. */
async function withHdfs(
  action: string,
  paths: readonly string[],
  { namenode }: HdfsFlags,
  io: CommandIO,
  operation: (resolve: Resolve, signal: AbortSignal) => Promise<OperationResult>,
): Promise<Outcome> {
  const resolverOptions = { nameNode: namenode, environment: process.env };
  let locate = createHdfsResolver(resolverOptions);
  // Only the cluster knows the name of a Kerberos user, and so where relative paths start.
  if (paths.some((path) => !/^(\/|\w+:\/\/)/.test(path))) {
    const user = await resolveUser({ ...locate('/').options, onWait: io.progress.note });
    locate = createHdfsResolver({ ...resolverOptions, homeUser: user });
  }
  const connect = await selectClient(process.env);
  const clients = new Map<string, Hdfs>();
  const resolve: Resolve = (pathOrUri) => {
    const { options, path } = locate(pathOrUri);
    const key = options.nameNodes.join();
    const hdfs = clients.getOrInsertComputed(key, () =>
      connect({ ...options, onWait: io.progress.note }),
    );
    return { hdfs, path };
  };

  const close = (): Promise<unknown> =>
    Promise.all([...clients.values()].map((hdfs) => hdfs.close()));

  const abort = new AbortController();
  const run = async (): Promise<Outcome> => {
    try {
      const { json, text, error } = await operation(resolve, abort.signal);
      return error === undefined
        ? success({ action, ...json }, text)
        : { ...failure(error, { action, ...json }), text };
    } finally {
      await close();
    }
  };
  const outcome = run();

  io.onInterrupt(async () => {
    abort.abort();
    // These leave no partial files, and `cat` may be blocked on a full pipe.
    if (action === 'cat' || action === 'ls')
      return await close().then(() => interrupted('while reading'));
    const timeout = cleanupTimeout();
    // If the operation throws, the error is reported through the return value below.
    return await Promise.race([outcome.catch(() => timeout), timeout]);
  });
  return await outcome;
}

async function cleanupTimeout(): Promise<Outcome> {
  await sleep(CLEANUP_TIMEOUT_MS, null, { ref: false });
  const hint = 'A temporary .lisping-* file may remain next to the target. Delete it.';
  return interrupted(
    `while HDFS was not responding (waited ${CLEANUP_TIMEOUT_MS / 1000}s)`,
    {},
    hint,
  );
}
