// Encodes and decodes replay ids. An id is the format version `r1.`, followed by the base64url of
// a checksum and the deflated JSON of a `ReplayRecord`. An id that is too long to print
// is stored in a file, and the file's path is accepted in its place.
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { evict, privateDirectory, sha256Of } from '@lisping/runtime/bundle';
import { errorCode, LispingError, shellQuote, shorten } from '@lisping/core';
import { isRegularFile } from './regular-file.ts';
import { packRecord, parseReplayRecord, type ReplayRecord } from './record.ts';

const PREFIX = 'r1.';
const CHECKSUM_BYTES = 6;
const TERMINAL_CHARACTERS_MAX = 50;
/** Ids are untrusted, and parsed JSON can take 20 times the memory of its text. */
const INFLATED_MIB_MAX = 32;

/**
 * Encodes a record as a replay id of any length. The order in which its fields were set does not
 * matter.
 */
export function encodeReplayId(record: ReplayRecord): string {
  const fields = Object.entries(packRecord(record)).sort(([a], [b]) => (a < b ? -1 : 1));
  const deflated = deflateRawSync(JSON.stringify(Object.fromEntries(fields)), { level: 9 });
  return PREFIX + Buffer.concat([checksumOf(deflated), deflated]).toString('base64url');
}

/**
 * Returns the form of an id to show to the user, which needs no shell quoting. An id longer than
 * `maxLength` is written to a file in the user's cache directory, and the path is returned.
 */
export function printableReplayId(id: string, maxLength: number = TERMINAL_CHARACTERS_MAX): string {
  if (id.length <= maxLength) return id;
  try {
    const directory = privateDirectory('replays');
    if (directory === null) return id;
    const name = sha256Of(id).slice(0, 10);
    const path = join(directory, `${name}.replay`);
    writeFileSync(path, `${id}\n`);
    evict(directory);
    const home = join(homedir(), '/');
    const short = path.startsWith(home) ? `~/${path.slice(home.length)}` : path;
    if (!existsSync(path)) return id;
    return /^[\w~@./-]+$/.test(short) ? short : shellQuote(path);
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
  const path = idOrPath.startsWith('~/') ? join(homedir(), idOrPath.slice(2)) : idOrPath;
  const isFile = isRegularFile(path);
  const id = isFile ? contentOf(path) : idOrPath;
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
      inflateRawSync(deflated, { maxOutputLength: INFLATED_MIB_MAX * 2 ** 20 }).toString('utf8'),
    );
    return json;
  } catch (error) {
    if (errorCode(error) !== 'ERR_BUFFER_TOO_LARGE') throw corruptId(error);
    const message = `The replay id expands to more than ${INFLATED_MIB_MAX} MiB`;
    throw new LispingError('LISPING_E_REPLAY_FORMAT', message, {
      hint: 'Run the "Rerun" command that was printed with it.',
    });
  }
}

function notAnId(id: string, file: string | null): LispingError {
  if (file === null && id.endsWith('.replay')) {
    const hint =
      'Replay files stay on the machine that wrote them, which keeps the latest 100. Run the "Rerun" command that was printed with it, or use the id from --json.';
    return new LispingError('LISPING_E_REPLAY_FORMAT', `The replay file ${id} does not exist`, {
      hint,
    });
  }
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
  return JSON.stringify(shorten(text, 40));
}
