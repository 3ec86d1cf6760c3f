// The cluster's shared secret: its file, and the TLS pre-shared key that is derived from it.
import { createSecretKey, hkdfSync, randomBytes, type KeyObject } from 'node:crypto';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { errorCode, LispingError } from '@lisping/core';
import { withWriteErrors } from '@lisping/storage/io';
import { hasFileModes } from '../disk.ts';

/**
 * The minimum length of a secret. A recorded handshake allows guessing offline, so a short password
 * is not enough.
 */
const SECRET_LENGTH_MIN = 32;
const KEY_BYTES = 32;

export interface Secret {
  /** The secret's file, as the user named it. */
  readonly path: string;
  /** The pre-shared key. A `KeyObject` does not show its bytes when it is logged. */
  readonly key: KeyObject;
  /** Whether the file's mode lets every user of this machine read it. */
  readonly isWorldReadable: boolean;
}

/**
 * Reads a secret file. Surrounding whitespace is ignored.
 *
 * @throws LISPING_E_FILE if it cannot be read, or LISPING_E_CONFIG if the secret is too short.
 */
export function readSecret(path: string): Secret {
  let text: string;
  let mode: number;
  try {
    // Latin-1 preserves the bytes of a binary secret.
    text = readFileSync(path, 'latin1').trim();
    mode = statSync(path).mode;
  } catch (cause) {
    const message = `Cannot read the secret file ${path} (${errorCode(cause)})`;
    const hint = 'Copy the secret file that `lisping primary` created to this machine.';
    throw new LispingError('LISPING_E_FILE', message, { hint, cause });
  }
  if (text.length < SECRET_LENGTH_MIN) {
    const message = `The secret in ${path} is shorter than ${SECRET_LENGTH_MIN} characters`;
    const hint = 'Delete the file, let `lisping primary` create it, and copy it to each machine.';
    throw new LispingError('LISPING_E_CONFIG', message, { hint });
  }
  const key = hkdfSync('sha256', Buffer.from(text, 'latin1'), '', 'lisping tls-psk', KEY_BYTES);
  const isWorldReadable = hasFileModes() && (mode & 0o004) !== 0;
  return { path, key: createSecretKey(Buffer.from(key)), isWorldReadable };
}

/** Creates a random secret that only its owner can read. Returns false if the file exists. */
export function createSecretIfMissing(path: string): boolean {
  if (existsSync(path)) return false;
  const text = `${randomBytes(KEY_BYTES).toString('hex')}\n`;
  withWriteErrors(path, () => writeFileSync(path, text, { mode: 0o600, flag: 'wx', flush: true }));
  return true;
}
