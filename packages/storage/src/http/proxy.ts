// Chooses the proxy of a request from the variables, by the rules of the AWS CLI (botocore's
// `get_environ_proxies`). So ALL_PROXY is ignored, and a lowercase variable wins even if it is
// empty. NO_PROXY may also hold ranges of addresses, as for curl.
import { BlockList, isIP } from 'node:net';

/** The server of a request. A URL fits, but cannot hold the zone of an IPv6 address. */
export interface Server {
  readonly protocol: string;
  /** An IPv6 address may be in brackets. */
  readonly hostname: string;
  readonly port: string | number;
}

/** Returns the URL of the proxy, or an empty string for a direct connection. */
export function findProxy(server: Server, variables: NodeJS.ProcessEnv = process.env): string {
  const read = (name: string): string =>
    (variables[name] ?? variables[name.toUpperCase()] ?? '').trim();
  const proxy = read(server.protocol === 'https:' ? 'https_proxy' : 'http_proxy');
  const exceptions = read('no_proxy').toLowerCase();
  if (proxy === '' || exceptions === '*') return '';
  if (exceptions.split(/[\s,]+/).some((entry) => covers(entry, server))) return '';
  return proxy.includes('://') ? proxy : `http://${proxy.replace(/^\/\//, '')}`;
}

/** Returns true if an entry of NO_PROXY names the server, a domain above it, or its subnet. */
function covers(entry: string, { protocol, hostname, port }: Server): boolean {
  const host = hostname.toLowerCase().replaceAll(/[[\]]|\.$/g, '');
  const [, network = '', bits] = /^(.+)\/(\d+)$/.exec(entry) ?? [];
  if (isIP(network) !== 0) {
    const [family, bitsMax] =
      isIP(network) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
    const subnet = new BlockList();
    if (Number(bits) <= bitsMax) subnet.addSubnet(network, Number(bits), family);
    return subnet.check(host, family);
  }
  const suffix = `.${entry.replaceAll(/^\*?\.+|[[\]]|\.$/g, '')}`;
  const authority = `${host}:${port || (protocol === 'https:' ? 443 : 80)}`;
  return `.${host}`.endsWith(suffix) || `.${authority}`.endsWith(suffix);
}
