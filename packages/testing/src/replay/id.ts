// Encodes and decodes replay ids. An id is the format version `r1.`, followed by the base64url of
// a checksum and the deflated JSON of a `ReplayRecord`. An id that is too long for a command line
// is stored in a file, and the file's path is accepted in its place.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { errorCode, isLispingError, LispingError } from '@lisping/core';
import { parseReplayRecord, type ReplayRecord } from './record.ts';

const PREFIX = 'r1.';
const CHECKSUM_BYTES = 6;
const ID_CHARACTERS_MAX = 2000;
const INFLATED_BYTES_MAX = 256 * 1024 * 1024; // Ids are untrusted: guard against zip bombs.
const DIRECTORY = '.lisping';

/** Encodes a record as a replay id of any length. */
export function encodeReplayId(record: ReplayRecord): string {
  const deflated = deflateRawSync(JSON.stringify(record), { level: 9 });
  return PREFIX + Buffer.concat([checksumOf(deflated), deflated]).toString('base64url');
}

/**
 * Returns the form of an id to show to the user, which needs no shell quoting. A long id is
 * written to a file under `.lisping/` in the working directory, and the path is returned.
 */
export function printableReplayId(id: string): string {
  if (id.length <= ID_CHARACTERS_MAX) return id;
  const name = createHash('sha256').update(id).digest('hex').slice(0, 12);
  const path = join(DIRECTORY, `${name}.replay`);
  try {
    mkdirSync(DIRECTORY, { recursive: true });
    writeFileSync(path, `${id}\n`);
    return path;
  } catch {
    return id; // The directory is not writable, and the long id still works.
  }
}

/**
 * Decodes a replay id, or the id stored in the given file.
 *
 * @throws LISPING_E_REPLAY_FORMAT if the id is corrupt, unreadable or of another format version.
 */
export function decodeReplayId(idOrPath: string): ReplayRecord {
  // Call `existsSync` first: `statSync` throws when an id is too long to be a file name.
  const isFile = existsSync(idOrPath) && statSync(idOrPath).isFile();
  const id = isFile ? contentOf(idOrPath) : idOrPath;
  return parseReplayRecord(jsonIn(id.trim(), isFile ? idOrPath : null));
}

function contentOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw new LispingError('LISPING_E_REPLAY_FORMAT', `Cannot read ${path} (${errorCode(error)})`, {
      cause: error,
    });
  }
}

/** `file` is the file that held the id, if any. */
function jsonIn(id: string, file: string | null): unknown {
  if (!id.startsWith(PREFIX)) throw notAnId(id, file);
  const bytes = Buffer.from(id.slice(PREFIX.length), 'base64url');
  const deflated = bytes.subarray(CHECKSUM_BYTES);
  if (!checksumOf(deflated).equals(bytes.subarray(0, CHECKSUM_BYTES))) throw corruptId(undefined);
  try {
    const json: unknown = JSON.parse(
      inflateRawSync(deflated, { maxOutputLength: INFLATED_BYTES_MAX }).toString('utf8'),
    );
    return json;
  } catch (error) {
    if (isLispingError(error)) throw error;
    throw corruptId(error);
  }
}

function notAnId(id: string, file: string | null): LispingError {
  const format = /^(r\d+)\./.exec(id)?.[1];
  if (format !== undefined) {
    const supported = PREFIX.slice(0, -1);
    const message = `Unsupported replay id format ${format} in ${shortened(id)}. Supported: ${supported}`;
    const hint = 'Replay it with the version of Lisping that created it.';
    return new LispingError('LISPING_E_REPLAY_FORMAT', message, { hint });
  }
  const message =
    file === null
      ? `${shortened(id)} is neither a replay id nor a file`
      : `The file ${file} does not contain a replay id`;
  return new LispingError('LISPING_E_REPLAY_FORMAT', message);
}

function corruptId(cause: unknown): LispingError {
  return new LispingError('LISPING_E_REPLAY_FORMAT', 'The replay id is corrupt or truncated', {
    cause,
  });
}

function checksumOf(bytes: Uint8Array): Buffer {
  return createHash('sha256').update(bytes).digest().subarray(0, CHECKSUM_BYTES);
}

/** Truncates and escapes untrusted text for an error message. */
function shortened(text: string): string {
  return JSON.stringify(text.length <= 40 ? text : `${text.slice(0, 39)}…`);
}
