// The hello, with which the primary and a replica or client identify themselves when they connect.
// It travels in a header of the WebSocket handshake.
//
// Even a pure job can compute different results on two major versions of Node, for example if it
// emits the message of an error. The last digits of `Math` can also differ between arm64 and x64.
// So the primary refuses a replica whose major version or architecture is not its own. A client
// only gets a warning, since an arm64 laptop with an x64 cluster is normal. Minor versions are not
// compared: they rarely change a result, and a security update must not split a cluster.
import { LispingError, parseJson, type NodeBuild } from '@lisping/core';
import { NODE_BUILD, NODE_MAJOR } from '@lisping/runtime/host';
import { PROTOCOL_VERSION } from '@lisping/core/protocol';
import * as v from 'valibot';
import { PRIMARY } from './address.ts';
import { badRequest } from './server.ts';

export const HELLO_HEADER = 'lisping-hello';

export interface Hello {
  /** The version of Lisping. */
  readonly version: string;
  /** The major version of Node. [default: that of this process] */
  readonly nodeMajor?: number;
  /** The processor architecture of Node. [default: that of this process] */
  readonly architecture?: string;
  /** Null if the node has not joined a cluster yet. */
  readonly cluster: string | null;
  readonly role: 'primary' | 'replica' | 'client';
  readonly node: number;
}

const nameSchema = v.pipe(v.string(), v.regex(/^[\w.+-]{1,64}$/));
/** These fields must never change, so that any two versions can report their mismatch. */
const versionsSchema = v.object({ protocol: v.number(), version: nameSchema });
const identitySchema = v.object({
  nodeMajor: v.pipe(v.number(), v.integer()),
  architecture: nameSchema,
  cluster: v.nullable(nameSchema),
  role: v.picklist(['primary', 'replica', 'client']),
  node: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(2 ** 48)),
});

export function encodeHello({
  version,
  nodeMajor = NODE_MAJOR,
  architecture = NODE_BUILD.architecture,
  cluster,
  role,
  node,
}: Hello): string {
  return JSON.stringify({
    protocol: PROTOCOL_VERSION,
    version,
    nodeMajor,
    architecture,
    cluster,
    role,
    node,
  });
}

/** The primary's check of a peer's hello. Returns the hello, or the error to refuse it with. */
export function checkHello(header: unknown, primary: Hello): Hello | LispingError {
  const hello = parseJson(header);
  if (!v.is(versionsSchema, hello)) return badRequest('malformed hello');
  // An equal protocol is not enough. Another release may encode records differently, and all tasks
  // of a job must agree.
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
  // A client runs no tasks, so it may differ.
  if (hello.role === 'replica' && hello.nodeMajor !== NODE_MAJOR) {
    const message = `The primary runs on Node ${NODE_MAJOR}, but the replica runs on Node ${hello.nodeMajor}`;
    const hint = `Install Node ${NODE_MAJOR} on the replica's machine, and start the replica with it. Tasks can write different bytes on different major versions.`;
    return new LispingError('LISPING_E_CLUSTER_VERSION', message, { hint });
  }
  const { architecture } = NODE_BUILD;
  if (hello.role === 'replica' && hello.architecture !== architecture) {
    const message = `The primary runs on ${architecture}, but the replica runs on ${hello.architecture}`;
    const hint = `Start the replica on an ${architecture} machine, or move the primary to ${hello.architecture}. Math.sin() and similar functions round differently, so a retry could change the output.`;
    return new LispingError('LISPING_E_CLUSTER_VERSION', message, { hint });
  }
  return hello;
}

/** What a peer learns from the primary's hello. */
export interface PrimaryHello {
  readonly cluster: string;
  /** The Node of the primary, and therefore of every replica. */
  readonly build: NodeBuild;
}

/** Returns null if the hello is malformed, or is not that of a primary. */
export function parsePrimaryHello(header: unknown): PrimaryHello | null {
  const hello = parseJson(header);
  if (!v.is(identitySchema, hello) || hello.role !== 'primary' || hello.cluster === null)
    return null;
  const { cluster, nodeMajor, architecture } = hello;
  return { cluster, build: { nodeMajor, architecture } };
}
