// Converts control messages to and from JSON text.
import { parseJson } from '@lisping/core';
import * as v from 'valibot';
import type { Message } from '../messages.ts';
import {
  clientToPrimary,
  primaryToClient,
  primaryToReplica,
  replicaToPrimary,
} from './messages.ts';

/** The version of the wire format. Nodes with different versions refuse to talk to each other. */
export const PROTOCOL_VERSION = 2;

/** The roles of a message's sender and receiver, which determine the kinds that it may have. */
export type Route =
  'replica-to-primary' | 'client-to-primary' | 'primary-to-replica' | 'primary-to-client';

const SCHEMAS: Record<Route, v.GenericSchema<unknown, Message>> = {
  'replica-to-primary': replicaToPrimary,
  'client-to-primary': clientToPrimary,
  'primary-to-replica': primaryToReplica,
  'primary-to-client': primaryToClient,
};

/** Encodes a message as JSON. */
export function encodeMessage(message: Message): string {
  return JSON.stringify(message);
}

/**
 * Decodes a message from a peer, and drops any properties that the protocol does not define.
 * Returns null if the text is malformed, a value is out of range, or the message does not belong
 * on `route`. Never throws. The transport must bound the length of `text`.
 */
export function decodeMessage(text: string, route: Route): Message | null {
  const result = v.safeParse(SCHEMAS[route], parseJson(text), { abortEarly: true });
  return result.success ? result.output : null;
}
