/** Finds a primary's response to a replica among the effects of one event. */
import type { Effect, HeartbeatResponse } from '@lisping/core/protocol';

export function heartbeatResponseIn(effects: readonly Effect[]): HeartbeatResponse | undefined {
  for (const effect of effects) {
    if (effect.kind === 'send' && effect.message.kind === 'heartbeat-response')
      return effect.message;
  }
  return undefined;
}

/** Returns true if the primary renewed the lease or acknowledged a registration page. */
export function wasAccepted(effects: readonly Effect[]): boolean {
  for (const effect of effects) {
    if (effect.kind !== 'send') continue;
    const { message } = effect;
    if (message.kind === 'register-response') return true;
    if (message.kind === 'heartbeat-response' && !message.resync) return true;
  }
  return false;
}
