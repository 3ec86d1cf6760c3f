// The hello, with which both ends of a control link identify themselves. It travels in a header of
// the WebSocket handshake.
import { LispingError, parseJson } from '@lisping/core';
import { PROTOCOL_VERSION } from '@lisping/wire';
import * as v from 'valibot';
import { PRIMARY } from './address.ts';
import { badRequest } from './server.ts';

export const HELLO_HEADER = 'lisping-hello';

export interface Hello {
  /** The version of Lisping. */
  readonly version: string;
  /** Null if the node has not joined a cluster yet. */
  readonly cluster: string | null;
  readonly role: 'primary' | 'replica' | 'client';
  readonly node: number;
}

const nameSchema = v.pipe(v.string(), v.regex(/^[\w.+-]{1,64}$/));
/** These fields must never change, so that any two versions can report their mismatch. */
const versionsSchema = v.object({ protocol: v.number(), version: nameSchema });
const identitySchema = v.object({
  cluster: v.nullable(nameSchema),
  role: v.picklist(['primary', 'replica', 'client']),
  node: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(2 ** 48)),
});

export function encodeHello({ version, cluster, role, node }: Hello): string {
  return JSON.stringify({ protocol: PROTOCOL_VERSION, version, cluster, role, node });
}

/** The primary's check of a peer's hello. Returns the hello, or the error to refuse it with. */
export function checkHello(header: unknown, primary: Hello): Hello | LispingError {
  const hello = parseJson(header);
  if (!v.is(versionsSchema, hello)) return badRequest('malformed hello');
  // The record engine has no version of its own, and all tasks of a job must produce equal bytes.
  if (hello.protocol !== PROTOCOL_VERSION || hello.version !== primary.version) {
    return new LispingError(
      'LISPING_E_CLUSTER_VERSION',
      `The primary runs Lisping ${primary.version} (protocol ${PROTOCOL_VERSION}), not ${hello.version} (protocol ${hello.protocol})`,
    );
  }
  if (!v.is(identitySchema, hello) || hello.role === 'primary' || hello.node === PRIMARY) {
    return badRequest('malformed hello');
  }
  if (hello.cluster !== null && hello.cluster !== primary.cluster) {
    const message = `The primary belongs to cluster ${primary.cluster}, but the ${hello.role} belongs to cluster ${hello.cluster}`;
    const hint =
      hello.role === 'client'
        ? 'The primary was restarted with another data directory. Run the command again.'
        : undefined;
    return new LispingError('LISPING_E_CLUSTER_MISMATCH', message, { hint });
  }
  return hello;
}

/** Returns the cluster id in the primary's hello, or null if the hello is malformed. */
export function clusterOf(header: unknown): string | null {
  const hello = parseJson(header);
  return v.is(identitySchema, hello) && hello.role === 'primary' ? hello.cluster : null;
}
