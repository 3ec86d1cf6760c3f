// Describes the other members of a highly available service in the doctor's report.
import { redactUrl } from '@lisping/storage/hdfs';
import type { Finding } from './check.ts';

export interface Peer {
  readonly url: string;
  /** For example `standby`. Null if the peer does not answer. */
  readonly state: string | null;
}

/** Appends the states to the message about the active member. A silent peer makes it a warning. */
export function withPeers(active: string, peers: readonly Peer[]): Finding {
  const states = peers.map(({ url, state }) => `${redactUrl(url)} is ${state ?? 'unavailable'}`);
  const message = [active, ...states].join('; ');
  if (peers.every(({ state }) => state !== null)) return message;
  const hint =
    'Jobs can run, but may not survive a failover. Check that the server is running, and that this machine can reach it.';
  return { message, hint };
}
