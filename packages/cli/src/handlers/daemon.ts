// Runs the primary or a replica until it fails, or until SIGTERM or Ctrl-C stops it.
import { createLogger, type Daemon, type Logger, type LogOptions } from '@lisping/cluster';
import type { CommandIO } from '../lifecycle.ts';
import { success, type Outcome } from '../outcome.ts';

/** A signal drains the daemon, and the process exits with 0. */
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

/** Gives a replica access to HDFS. The client is loaded only when a job needs it. */
export function remoteInput(log: Logger) {
  return async (nameNode: string | undefined, credentials: string | null) => {
    const { hdfsInput } = await import('@lisping/hadoop-bridge');
    const onWait = (message: string): void => log.warn({ event: 'hdfs-retry' }, message);
    return hdfsInput({ nameNode, environment: process.env, onWait, credentials });
  };
}
