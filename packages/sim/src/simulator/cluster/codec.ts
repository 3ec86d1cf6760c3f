/** Connects the simulated network to the wire format of the live cluster. */
import { assert } from '@lisping/core';
import {
  decodeMessage,
  encodedSize,
  encodeMessage,
  type Message,
  type NodeId,
  type Route,
} from '@lisping/core/protocol';
import type { MessageCodec } from '../kernel/machine.ts';
import { CLIENT, isPrimary } from './nodes.ts';
import type { MapReduce } from './protocol.ts';

/** Gives each message its encoded size, and delivers the result of encoding and decoding it. */
export const ROUND_TRIP: MessageCodec<MapReduce> = {
  sizeOf: encodedSize,
  transmit(from, to, message): Message {
    const text = encodeMessage(message);
    const decoded = decodeMessage(text, routeOf(from, to));
    assert(decoded !== null, `the wire codec accepts ${text}`);
    return decoded;
  },
};

/** Returns the route of a message between two simulated nodes. */
export function routeOf(from: NodeId, to: NodeId): Route {
  if (isPrimary(to)) return from === CLIENT ? 'client-to-primary' : 'replica-to-primary';
  return to === CLIENT ? 'primary-to-client' : 'primary-to-replica';
}
