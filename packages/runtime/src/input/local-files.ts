// The `InputPort` for local files.
import { closeSync, fstatSync, openSync, readdirSync, readSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  errorCode,
  fallbackResponse,
  isLispingError,
  isUrl,
  LispingError,
  splitPathList,
  walkInputs,
  type WalkResponse,
  type InputEntry,
  type WalkRequest,
} from '@lisping/core';
import { type InputPort, type OpenInput } from './input-port.ts';

/** Resolves and reads local files. URLs are rejected with `LISPING_E_USAGE`. */
export const localFiles: InputPort = {
  resolve: (paths, options) => {
    paths.flatMap(splitPathList).forEach(assertNotUrl);
    return walkInputs(paths, (path) => resolve(path), respond, options);
  },
  open: ({ path, storedAt = path }) => openLocal(storedAt),
};

function assertNotUrl(path: string): void {
  if (!isUrl(path)) return;
  throw new LispingError('LISPING_E_USAGE', `Input must be a local path, got ${path}`, {
    hint: 'Download it with `lisping hdfs get`, or use `lisping run`, which can read from HDFS.',
  });
}

function respond(request: WalkRequest): WalkResponse {
  const { kind, path } = request;
  try {
    return withReadErrors(path, () => (kind === 'names' ? readdirSync(path) : entryAt(path)));
  } catch (error) {
    return fallbackResponse(request, error, isMissing(error));
  }
}

/** An unreadable path is not missing. Skipping it would silently drop part of the input. */
function isMissing(error: unknown): boolean {
  return isLispingError(error) && error.code === 'LISPING_E_INPUT_MISSING';
}

function entryAt(path: string): InputEntry | null {
  const stats = statSync(path, { bigint: true, throwIfNoEntry: false });
  if (stats === undefined) return null;
  if (stats.isDirectory()) return { kind: 'directory', id: `${stats.dev}:${stats.ino}` };
  if (!stats.isFile() || (stats.size === 0n && hasBytes(path))) return { kind: 'other' };
  return { kind: 'file', size: Number(stats.size) };
}

/** Detects virtual files, such as those in /proc, which report a size of 0 but have content. */
function hasBytes(path: string): boolean {
  const fd = openSync(path, 'r');
  try {
    return readSync(fd, new Uint8Array(1)) > 0;
  } finally {
    closeSync(fd);
  }
}

function openLocal(path: string): OpenInput {
  const fd = withReadErrors(path, () => openSync(path, 'r'));
  return {
    size: withReadErrors(path, () => fstatSync(fd).size),
    read: (buffer, position) =>
      withReadErrors(path, () => readSync(fd, buffer, 0, buffer.length, position)),
    verify: () => undefined, // the coordinator checks local files
    close: () => closeSync(fd),
  };
}

/** Runs `action` and converts any error to `LISPING_E_INPUT_MISSING` or `LISPING_E_INPUT_READ`. */
export function withReadErrors<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    const code = errorCode(error);
    if (code === 'ENOENT' || code === 'ENOTDIR') {
      throw new LispingError('LISPING_E_INPUT_MISSING', `Input not found: ${path}`, {
        cause: error,
      });
    }
    throw new LispingError('LISPING_E_INPUT_READ', `Cannot read input ${path} (${code})`, {
      cause: error,
    });
  }
}
