// Builds the `lisping replay` commands that Lisping prints.
import { shellQuote } from '@lisping/core';
import { changedSettings } from '@lisping/runtime/driver';
import type { SimRequest } from '../messages.ts';
import { programOf } from '../subject.ts';
import { envArgument } from './variables.ts';

/**
 * Returns the command that replays `id`, which must be quoted already. A user who runs the command
 * vouches for its arguments, so they take nothing from another id but its time zone.
 */
export function replayCommand(
  id: string,
  { subject, settings }: Pick<SimRequest, 'subject' | 'settings'>,
): string {
  const program = programOf(subject);
  const words = program.kind === 'built-in' ? [] : [shellQuote(pathArgument(program.path))];
  const { env = {} } = changedSettings(settings);
  for (const [name, value] of Object.entries(env)) words.push('--env', envArgument(name, value));
  return ['lisping replay', id, ...words].join(' ');
}

/** A path that starts with a dash would be parsed as a flag. */
export function pathArgument(path: string): string {
  return path.startsWith('-') ? `./${path}` : path;
}
