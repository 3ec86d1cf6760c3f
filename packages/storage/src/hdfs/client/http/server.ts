// Parses and maps the addresses of NameNodes, DataNodes and gateways.
import { isIP } from 'node:net';
import { LispingError } from '@lisping/core';
import { redactUrl } from '../../conf/redact-url.ts';
import { PASSWORD_HINT } from './password.ts';

/** One web server of the cluster. */
export interface Server {
  readonly protocol: 'http:' | 'https:';
  /** In URL form: an IPv6 address is in brackets. */
  readonly host: string;
  readonly port: number;
  /** A gateway's path prefix before `/webhdfs/v1`. Usually empty. */
  readonly base: string;
  /** The advertised host name, if the host map replaced it. Used to verify the certificate. */
  readonly ownName?: string;
}

/** The protocol and default web port of each URL scheme. */
const SCHEMES: Readonly<Record<string, { protocol: Server['protocol']; port: number }>> = {
  http: { protocol: 'http:', port: 9870 },
  webhdfs: { protocol: 'http:', port: 9870 },
  https: { protocol: 'https:', port: 9871 },
  swebhdfs: { protocol: 'https:', port: 9871 },
};

const URL_PARTS = /^([a-z]+):\/\/(\[[0-9a-f:.]+\]|[^/?#@:[\]\s]+)(?::(\d{1,5}))?(\/[^?#\s]*)?$/i;

/**
 * Parses an `http://`, `https://`, `webhdfs://` or `swebhdfs://` URL.
 *
 * @throws LISPING_E_CONFIG if the URL is invalid.
 */
export function parseServer(url: string): Server {
  const [, scheme = '', host = '', port, base = ''] = URL_PARTS.exec(url) ?? [];
  const known = SCHEMES[scheme.toLowerCase()];
  if (known === undefined || Number(port) === 0 || !URL.canParse(`http://${host}:${port ?? ''}`)) {
    const hasPassword = Boolean(URL.parse(url)?.password);
    throw new LispingError('LISPING_E_CONFIG', `Invalid NameNode URL "${redactUrl(url)}"`, {
      hint: hasPassword
        ? PASSWORD_HINT
        : "Use the NameNode's web address, such as http://namenode:9870.",
    });
  }
  return {
    protocol: known.protocol,
    host,
    port: port === undefined ? known.port : Number(port),
    base: base.replace(/\/+$/, ''),
  };
}

/** Formats a server as `host:port`. */
export function authorityOf({ host, port }: Server): string {
  return `${host}:${port}`;
}

/** The URL of a request. `target` is the encoded path and query. */
export function urlOf(server: Server, target: string): URL {
  return new URL(`${server.protocol}//${authorityOf(server)}${target}`);
}

/** Splits a Location header into the server and the unmodified path and query. Null if invalid. */
export function parseLocation(location: string): { server: Server; target: string } | null {
  const parts = /^(https?:)\/\/(\[[^\]]+\]|[^/?#:]+)(?::(\d+))?([/?][^#]*)?$/i.exec(location);
  if (parts === null) return null;
  const [, scheme = '', host = '', port, target = '/'] = parts;
  const protocol = scheme.toLowerCase() === 'https:' ? 'https:' : 'http:';
  const defaultPort = protocol === 'https:' ? 443 : 80;
  const server = {
    protocol,
    host,
    port: port === undefined ? defaultPort : Number(port),
    base: '',
  } as const;
  return { server, target };
}

/**
 * Replaces an address that the cluster advertises by one that this machine can reach. `hosts` is
 * the user's host map (LISPING_HDFS_HOSTS), whose keys are `host:port` or `host`.
 */
export function applyHostMap(server: Server, hosts: Readonly<Record<string, string>>): Server {
  const to = hosts[authorityOf(server)] ?? hosts[server.host];
  if (to === undefined) return server;
  const [, host = to, port] = /^(\[[^\]]+\]|[^:]+)(?::(\d+))?$/.exec(to) ?? [];
  const own = isIP(server.host) === 0 && !server.host.startsWith('[') ? server.host : undefined;
  return {
    ...server,
    host,
    port: port === undefined ? server.port : Number(port),
    ...(own === undefined ? {} : { ownName: own }),
  };
}
