// A daemon's data directory: its lock, and the file that says which node it belongs to.
//
// The lock is a Unix socket, or a named pipe on Windows, on which the owner listens. So it is never
// stolen and never outlives a crash. Each contender creates its own socket before it probes the
// others.
//
// So if two daemons start at once, at least one finds the other's socket listening, and fails. A
// socket on which no process listens was left by a crash, and is deleted.
import { randomBytes } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { errorCode, LispingError, parseJson, shellCommand } from '@lisping/core';
import {
  checkFormat,
  isDesktopFile,
  listenAt,
  probeSocket,
  removeQuietly,
  withWriteErrors,
  writeError,
} from '@lisping/storage/io';
import * as v from 'valibot';
import { hasFileModes, replaceFile, syncDirectory } from '../disk.ts';

const LOCK = /^lock-(\d+)-[0-9a-f]{8}$/;
/**
 * The format of all files in a data directory, which the node's identity records. Raise it if an
 * earlier release would misread one of them (docs/reference/stored-formats.md).
 */
const FORMAT = 1;

/** A locked data directory. */
export interface DataDirectory {
  /** The absolute path. */
  readonly path: string;
  /**
   * Returns the node's identity, or null if the directory is new. Call it before using any other
   * file.
   *
   * @throws LISPING_E_LATER_FORMAT, or LISPING_E_FILE if the identity is corrupt.
   */
  readIdentity<T>(schema: v.GenericSchema<unknown, T>): T | null;
  /** Replaces the identity atomically and durably. Call it before creating any other file. */
  writeIdentity(identity: object): Promise<void>;
  /** Releases the lock. */
  close(): void;
}

/**
 * Creates a data directory if necessary, makes it private, and locks it. `folders` are the names
 * that the daemon manages in it. A new directory must not have them, because the daemon deletes
 * files there.
 *
 * @throws LISPING_E_DATA_DIR_IN_USE, or LISPING_E_FILE if the directory has another purpose.
 */
export async function openDataDirectory(
  given: string,
  role: 'primary' | 'replica',
  folders: readonly string[],
): Promise<DataDirectory> {
  const path = resolve(given);
  const file = join(path, `${role}.json`);
  withWriteErrors(given, () => mkdirSync(path, { recursive: true, mode: 0o700 }));
  const close = await lock(path, given);
  try {
    const foreign = ['primary.json', 'replica.json', ...folders].find((name) =>
      existsSync(join(path, name)),
    );
    if (foreign !== undefined && !existsSync(file)) {
      const message = `${given} is not the data directory of a ${role}, but contains ${foreign}`;
      const hint = 'Give each primary and replica a --data-dir of its own.';
      throw new LispingError('LISPING_E_FILE', message, { hint });
    }
    if (hasFileModes()) makePrivate(path, given, [`${role}.json`, ...folders]);
  } catch (error) {
    close();
    throw error;
  }
  return {
    path,
    readIdentity(schema) {
      if (!existsSync(file)) return null;
      const record = parseJson(readFileSync(file, 'utf8'));
      const identity = v.safeParse(schema, record);
      if (checkFormat(file, record, FORMAT) && identity.success) return identity.output;
      throw new LispingError('LISPING_E_FILE', `${file} is corrupt`, {
        hint: 'Restore the data directory from a backup, or delete it to start afresh.',
      });
    },
    async writeIdentity(identity) {
      try {
        await replaceFile(file, `${JSON.stringify({ format: FORMAT, ...identity })}\n`);
        await syncDirectory(dirname(path)).catch(() => null);
      } catch (error) {
        throw writeError(file, error);
      }
    },
    close,
  };
}

/** Closes a directory to other users. It refuses one that has other uses, such as /tmp. */
function makePrivate(path: string, given: string, own: readonly string[]): void {
  const { mode, uid } = statSync(path);
  const user = process.geteuid?.() ?? uid;
  if ((mode & 0o077) === 0 && uid === user) return;
  const refuse = (reason: string): never => {
    const message = `Other users can access the data directory ${given}, and ${reason}`;
    const hint = `Pass a new directory inside it, such as ${shellCommand`--data-dir ${join(given, 'lisping')}`}. To keep using this one, run ${shellCommand`chown -R ${user}`} and \`chmod 700\` on it.`;
    throw new LispingError('LISPING_E_FILE', message, { hint });
  };
  const isOwn = (name: string): boolean =>
    LOCK.test(name) || name === 'lost+found' || own.includes(name.replace(/\.new$/, ''));
  if (uid !== user) refuse(`it belongs to user ${uid}`);
  const foreign = readdirSync(path).find((name) => !isOwn(name) && !isDesktopFile(name));
  if (foreign !== undefined) refuse(`they may need the file "${foreign}" in it`);
  try {
    chmodSync(path, 0o700);
  } catch (error) {
    refuse(`its permissions cannot be changed (${errorCode(error)})`);
  }
}

/** Returns the function that releases the lock. */
async function lock(path: string, given: string): Promise<() => void> {
  const name = `lock-${process.pid}-${randomBytes(4).toString('hex')}`;
  const socket = await listenAt(join(path, name)).catch((error: unknown) => {
    throw writeError(given, error);
  });
  const release = (): void => {
    socket.close();
    removeQuietly(join(path, name));
  };
  try {
    for (const other of readdirSync(path)) {
      const pid = LOCK.exec(other)?.[1];
      if (pid === undefined || other === name) continue;
      const state = await probeSocket(join(path, other));
      if (state === 'listening' || state === 'unknown') {
        const message = `The data directory ${given} is in use by process ${pid}`;
        throw new LispingError('LISPING_E_DATA_DIR_IN_USE', message);
      }
      removeQuietly(join(path, other));
    }
    return release;
  } catch (error) {
    release();
    throw writeError(given, error);
  }
}
