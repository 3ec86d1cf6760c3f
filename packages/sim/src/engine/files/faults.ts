// Reads the JSON of `--faults FILE`. The simulator validates the entries.
import { readFileSync } from 'node:fs';
import { errorCode, errorMessage, LispingError } from '@lisping/core';

/** Returns the parsed JSON, ignoring a byte order mark. @throws LISPING_E_FAULTS_FILE */
export function readFaultsFile(path: string): unknown {
  let text: string;
  try {
    text = readFileSync(path, 'utf8').replace(/^\uFEFF/, '');
  } catch (error) {
    const message = `Cannot read the faults file ${path} (${errorCode(error)})`;
    throw new LispingError('LISPING_E_FAULTS_FILE', message, {
      hint: '--faults accepts "swarm", "none", or a file with a JSON array of faults.',
      cause: error,
    });
  }
  try {
    const json: unknown = JSON.parse(text);
    return json;
  } catch (error) {
    const reason = errorMessage(error);
    const message = `Invalid JSON ${locate(path, text, reason)}: ${reason}`;
    throw new LispingError('LISPING_E_FAULTS_FILE', message, { cause: error });
  }
}

/** Converts the offset in a JSON.parse message, if it has one, to a line and column. */
function locate(path: string, text: string, reason: string): string {
  const offset = /at position (\d+)/.exec(reason)?.[1];
  if (offset === undefined) return `in ${path}`;
  const before = text.slice(0, Number(offset)).split('\n');
  return `at ${path}:${before.length}:${(before.at(-1)?.length ?? 0) + 1}`;
}
