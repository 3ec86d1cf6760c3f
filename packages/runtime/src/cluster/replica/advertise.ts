// Chooses the address at which other replicas fetch this replica's map output.
import { formatEndpoint, isWildcard, parseEndpoint } from '../transport/address.ts';

/** A free port on all interfaces of the primary's address family. */
export function defaultListenAddress(primary: string): string {
  return isIpv6(parseEndpoint(primary).host) ? '[::]:0' : '0.0.0.0:0';
}

/**
 * Returns the endpoint to advertise, and a warning if other replicas may not be able to reach it.
 *
 * @param listening - The address of the replica's server.
 * @param advertise - The user's choice, in which port 0 stands for the server's port.
 * @param localAddress - The local IP address of the connection to the primary.
 */
export function advertisedEndpoint(
  listening: string,
  advertise: string | undefined,
  localAddress: string,
): { endpoint: string; problem: string | null } {
  const server = parseEndpoint(listening);
  const given = advertise === undefined ? undefined : parseEndpoint(advertise);
  const host = given?.host ?? (isWildcard(server.host) ? localAddress : server.host);
  const endpoint = formatEndpoint({ host, port: given?.port || server.port });
  const isChosen = given !== undefined || !isWildcard(server.host);
  let problem: string | null = null;
  // A wildcard address is never reachable. A loopback address is accepted without a warning only if
  // the user chose it and the primary is reached over loopback too, which suggests a cluster on one
  // machine.
  if (isWildcard(host) || (isLoopback(host) && !(isChosen && isLoopback(localAddress)))) {
    problem = `Replicas on other machines cannot reach ${endpoint}. If there are any, pass --advertise with an address of this machine, and --listen on it`;
  } else if (!isChosen && isIpv6(host) && !isIpv6(server.host)) {
    problem = `Other replicas cannot reach ${endpoint}, because this replica listens on IPv4 only. Pass --listen [::]:PORT`;
  }
  return { endpoint, problem };
}

function isIpv6(host: string): boolean {
  return host.includes(':');
}

function isLoopback(host: string): boolean {
  return /^(127\.|::1$|localhost$)/.test(host);
}
