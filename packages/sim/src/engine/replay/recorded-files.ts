// Reads and verifies the files that a replay id names. An id is untrusted, so they must be local,
// and must have the recorded content.
import { isUrl, LispingError, shellCommand, type CompiledProgram } from '@lisping/core';
import { localFile, type FileSystems } from '@lisping/storage/io';
import { contentHash } from './content-hash.ts';
import { isRegularFile } from './regular-file.ts';
import type { SimRequest } from '../messages.ts';
import { formatOfInput, readStart } from '../partial-input.ts';
import type { HashedFile, ReplayRecord } from './record.ts';
import { embedsInput, type Replay } from '../subject.ts';
import { contentOf, readWhole, type SimInput } from '../read-input.ts';

/** Refuses an input that the id already has, and a remote side file that only the id names. */
export function assertReplayable(
  { inputs, settings: { files }, subject }: SimRequest,
  replay: Replay,
): void {
  if (inputs.length > 0 && embedsInput(subject) && !replay.anyway) {
    const message = 'The replay id already contains its minimized input';
    throw new LispingError('LISPING_E_USAGE', message, { hint: 'Omit --input.' });
  }
  for (const [name, path] of Object.entries(files)) {
    if (!isUrl(path) || Object.hasOwn(replay.files, name)) continue;
    const message = `The replay id names the remote side file ${JSON.stringify(path)}`;
    throw new LispingError('LISPING_E_REPLAY_MISMATCH', message, {
      hint: `If it is your file, pass it with ${shellCommand`--file ${name}=URL`}.`,
    });
  }
}

export async function readRecordedInput(
  { path, base, hash, content, limit, name = '' }: ReplayRecord['inputs'][number],
  compiled: CompiledProgram,
  fileSystems: FileSystems,
): Promise<SimInput> {
  if (content !== undefined) {
    const bytes = new Uint8Array(Buffer.from(content, 'base64'));
    return { path, base, name, isEmbedded: true, bytes };
  }
  if (!isRegularFile(path)) {
    const message = `The replay id names the input ${JSON.stringify(path)}, which is missing or not a regular file`;
    throw new LispingError('LISPING_E_INPUT_MISSING', message, {
      hint: 'Run the command in the directory where the id was created, or pass `--input PATH`. For a file in HDFS or S3, pass its URL.',
    });
  }
  const file = { ...localFile(path, path), ...(base && { base }) };
  const input =
    limit === undefined
      ? readWhole(path)
      : contentOf(path, await readStart(formatOfInput(compiled, name), file, limit, fileSystems));
  if (contentHash(input.bytes) !== hash) throw recordedFileMismatch(path, '--input PATH');
  return { ...input, base, name, isEmbedded: false };
}

/** A replay reads a side file at its recorded path, unless the user names another. */
export function assertSameSideFile(
  { record, files, anyway }: Replay,
  name: string,
  { path, hash }: HashedFile,
): void {
  if (record.files?.[name]?.hash === hash) return;
  if (!Object.hasOwn(files, name)) throw recordedFileMismatch(path, `--file ${name}=PATH`);
  if (!anyway) throw inputMismatch(`${path} differs from the side file that created the replay id`);
}

/**
 * `--anyway` does not cover a path from an id, or the id could copy any local file into a failure
 * or a test. The author of an id with the right hash already knows the file's content.
 */
function recordedFileMismatch(path: string, flag: string): LispingError {
  const message = `The replay id names the file ${JSON.stringify(path)}, whose content differs from the recorded one`;
  return new LispingError('LISPING_E_REPLAY_MISMATCH', message, {
    hint: `Restore the file. To replay with other content, name the file yourself: \`${flag} --anyway\`.`,
  });
}

export function inputMismatch(message: string): LispingError {
  return new LispingError('LISPING_E_REPLAY_MISMATCH', message, {
    hint: 'Restore the input files, or name them with `--input` or `--file` and pass `--anyway`.',
  });
}
