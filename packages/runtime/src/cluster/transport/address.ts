// The addresses and ids of nodes.
import { randomInt } from 'node:crypto';
import { networkInterfaces } from 'node:os';
import { LispingError } from '@lisping/core';
import { nodeId, type NodeId } from '@lisping/core/protocol';

export const PRIMARY: NodeId = nodeId(1);

/** Draws the id of a replica or a client: a 48-bit integer. */
export function randomNodeId(): NodeId {
  return nodeId(randomInt(PRIMARY + 1, 2 ** 48));
}

/** Formats a node id as 12 hexadecimal digits. */
export function formatNodeId(id: number): string {
  return id.toString(16).padStart(12, '0');
}

export interface Address {
  readonly host: string;
  readonly port: number;
}

/**
 * Parses `HOST:PORT` or `[IPV6]:PORT`.
 *
 * @throws LISPING_E_USAGE if it is malformed.
 */
export function parseEndpoint(endpoint: string): Address {
  const [, ipv6, name, port] = /^(?:\[([\w:.%]+)\]|([\w.-]+)):(\d{1,5})$/.exec(endpoint) ?? [];
  const host = ipv6 ?? name;
  if (host !== undefined && Number(port) <= 65_535) return { host, port: Number(port) };
  throw new LispingError('LISPING_E_USAGE', `Invalid address ${JSON.stringify(endpoint)}`, {
    hint: 'Use HOST:PORT, such as 10.0.0.1:7070.',
  });
}

export function formatEndpoint({ host, port }: Address): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Whether a server that listens on `host` accepts connections on every interface. */
export function isWildcard(host: string): boolean {
  return host === '0.0.0.0' || host === '::';
}

/** Replaces a wildcard host by an address at which other machines can probably reach this one. */
export function reachableEndpoint(endpoint: string): string {
  const { host, port } = parseEndpoint(endpoint);
  if (!isWildcard(host)) return endpoint;
  const external = Object.values(networkInterfaces())
    .flat()
    .find((address) => address?.family === 'IPv4' && !address.internal);
  return formatEndpoint({ host: external?.address ?? '127.0.0.1', port });
}
