// Builds the `lisping replay` commands that Lisping prints.
import { shellQuote } from '@lisping/core';
import type { SimRequest } from '../messages.ts';

/** The parts of a request that an id cannot supply. */
export type ReplayArguments = Pick<SimRequest, 'job' | 'workload' | 'env' | 'replay'>;

/**
 * Returns the command that replays `id`, which must be quoted already. A user who runs the command
 * vouches for its arguments, so they repeat only what the user passed, and nothing from another id.
 */
export function replayCommand(id: string, request: ReplayArguments): string {
  const file = request.workload ?? request.job;
  const words = file === null ? [] : [pathArgument(file)];
  for (const [name, value] of Object.entries((request.replay ?? request).env))
    words.push('--env', `${name}=${value}`);
  return ['lisping replay', id, ...words.map(shellQuote)].join(' ');
}

/** A path that starts with a dash would be parsed as a flag. */
export function pathArgument(path: string): string {
  return path.startsWith('-') ? `./${path}` : path;
}
