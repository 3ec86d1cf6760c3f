// Runs the primary or a replica until it fails, or until SIGTERM or Ctrl-C stops it.
import { createLogger, type Daemon, type Logger, type LogOptions } from '@lisping/runtime/cluster';
import type { FileSystemSettings } from '@lisping/storage/io';
import { connector } from '../api/file-systems.ts';
import type { CommandIO } from '../lifecycle.ts';
import { success, type Outcome } from '../outcome.ts';

/**
 * Starts a daemon and waits until it stops. After a signal, it finishes its running work, and the
 * exit code is 0.
 */
export async function runDaemon(
  io: CommandIO,
  level: LogOptions['level'] | undefined,
  start: (log: Logger) => Promise<Daemon>,
): Promise<Outcome> {
  io.useJsonLines();
  const started = start(createLogger({ json: io.json, level: level ?? 'info' }));
  const outcome = started.then(async ({ stopped }) => {
    await stopped;
    return success({ event: 'stopped' }, '');
  });
  io.onInterrupt(async () => {
    (await started).stop();
    return await outcome;
  });
  return await outcome;
}

/** Gives a replica access to the remote file systems. */
export function remoteInput(log: Logger) {
  return (settings: FileSystemSettings) =>
    connector(settings, (message) => log.warn({ event: 'input-retry' }, message));
}
