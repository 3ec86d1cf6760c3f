/** Connects the simulated network to the wire format of the live cluster. */
import { assert } from '@lisping/core';
import {
  decodeMessage,
  encodeMessage,
  type Message,
  type NodeId,
  type Route,
} from '@lisping/core/protocol';
import type { MessageCodec } from '../kernel/machine.ts';
import { CLIENT, isPrimary } from './nodes.ts';
import type { MapReduce } from './protocol.ts';

/** Delivers the result of encoding and decoding each message. */
export const ROUND_TRIP: MessageCodec<MapReduce> = (from, to, message): Message => {
  const text = encodeMessage(message);
  const decoded = decodeMessage(text, routeOf(from, to));
  assert(decoded !== null, `the wire codec accepts ${text}`);
  return decoded;
};

/** Returns the route of a message between two simulated nodes. */
export function routeOf(from: NodeId, to: NodeId): Route {
  if (isPrimary(to)) return from === CLIENT ? 'client-to-primary' : 'replica-to-primary';
  return to === CLIENT ? 'primary-to-client' : 'primary-to-replica';
}
