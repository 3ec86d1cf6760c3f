/** Formats an exception from a user's state machine or check, with its source location. */
import { basename, dirname } from 'node:path/posix';

/** Returns the message and, if user code threw it, the location: `boom (lock.ts:12:7)`. */
export function formatError(thrown: unknown): string {
  if (!(thrown instanceof Error)) return String(thrown);
  const location = userLocation(thrown.stack ?? '');
  return location === null ? thrown.message : `${thrown.message} (${location})`;
}

/** The innermost frame outside Node as `file:line:column`, or null if it is in the simulator. */
function userLocation(stack: string): string | null {
  const position = innermostPosition(stack);
  if (position === undefined || position.startsWith(simulatorDirectory())) return null;
  return basename(position);
}

/**
 * Returns the directory that has the simulator's code, as stack traces spell it. It is taken from a
 * stack trace, because `import.meta.url` names this module even if its code runs as a part of
 * Lisping's bundle.
 */
function simulatorDirectory(): string {
  return `${dirname(dirname(innermostPosition(new Error().stack ?? '') ?? ''))}/`;
}

/**
 * Returns `path:line:column` of the innermost frame outside Node. The path has forward slashes, and
 * may be a URL.
 */
function innermostPosition(stack: string): string | undefined {
  const frames = stack.replaceAll('\\', '/').split('\n');
  const frame = frames.find((line) => /^ +at .*\//.test(line) && !line.includes('node:'));
  return /^ +at (?:[^/]* \()?(.*:\d+:\d+)\)?$/.exec(frame ?? '')?.[1];
}
