// What the primary and a replica have in common as long-running processes.
import { shellCommand } from '@lisping/core';
import type { Logger } from './log.ts';
import type { Secret } from './secret.ts';

/** A running primary or replica. */
export interface Daemon {
  /** The `HOST:PORT` on which it listens. */
  readonly address: string;
  /** Resolves once it has stopped. Rejects if it stopped because of an error. */
  readonly stopped: Promise<void>;
  /** Starts to drain and shut down. */
  stop(): void;
}

/** Logs a daemon's first entry, at any log level, because scripts read the port from it. */
export function logListening(log: Logger, address: string, secret: Secret, fields: object): void {
  const always = log.level === 'silent' ? log : log.child({}, { level: 'info' });
  always.info({ event: 'listening', address, ...fields }, `Listening on ${address}`);
  if (!secret.isWorldReadable) return;
  log.warn(
    { event: 'secret-exposed' },
    `Every user of this machine can read the secret. Run ${shellCommand`chmod 600 ${secret.path}`}.`,
  );
}
