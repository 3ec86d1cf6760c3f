// Derives the web addresses of the ResourceManager, the history server and the NameNodes from a
// Hadoop configuration.
//
// Hadoop's own client uses RPC, so many configurations name no web address. The web server is then
// on the host of the RPC address. For example, `yarn.resourcemanager.address=rm:8032` gives
// `http://rm:8088`.
import { hostname, networkInterfaces } from 'node:os';
import { parseCommaList } from './comma-list.ts';
import type { Configuration } from './configuration.ts';

const RPC_ADDRESS = 'dfs.namenode.rpc-address';
const HA_MEMBERS = 'dfs.ha.namenodes.';

/** The properties that configure a daemon's web server, and its default ports. */
interface WebServer {
  readonly policy: string;
  readonly http: readonly [property: string, port: number];
  readonly https: readonly [property: string, port: number];
}

const RESOURCE_MANAGER: WebServer = {
  policy: 'yarn.http.policy',
  http: ['yarn.resourcemanager.webapp.address', 8088],
  https: ['yarn.resourcemanager.webapp.https.address', 8090],
};
const HISTORY_SERVER: WebServer = {
  policy: 'mapreduce.jobhistory.http.policy',
  http: ['mapreduce.jobhistory.webapp.address', 19888],
  https: ['mapreduce.jobhistory.webapp.https.address', 19890],
};
const NAME_NODE: WebServer = {
  policy: 'dfs.http.policy',
  http: ['dfs.namenode.http-address', 9870],
  https: ['dfs.namenode.https-address', 9871],
};

interface WebAddress {
  readonly scheme: 'http' | 'https';
  /** Undefined if the web address names no machine. */
  readonly host: string | undefined;
  readonly port: number;
  /** False if the configuration lacks the address, so that `port` is Hadoop 3's default. */
  readonly isConfigured: boolean;
}

/** Reads a web address. `suffix` selects a nameservice or an HA member, as in `.rm1`. */
function readWebAddress(
  configuration: Configuration | null,
  server: WebServer,
  suffix = '',
): WebAddress {
  const scheme =
    configuration?.get(server.policy)?.toUpperCase() === 'HTTPS_ONLY' ? 'https' : 'http';
  const [property, defaultPort] = server[scheme];
  const address = configuration?.get(property + suffix);
  const port = portOf(address) ?? defaultPort;
  return { scheme, host: namedHost(address), port, isConfigured: address !== undefined };
}

function toUrl({ scheme, host, port }: WebAddress, defaultHost: string): string {
  return `${scheme}://${host ?? defaultHost}:${port}`;
}

/** The web URLs (`http://host:port`) of the ResourceManagers whose hosts a configuration names. */
export function resourceManagerUrls(configuration: Configuration | null): string[] {
  const get = (name: string): string | undefined =>
    configuration?.get(`yarn.resourcemanager.${name}`);
  const webUrls = (suffix: string): string[] => {
    const web = readWebAddress(configuration, RESOURCE_MANAGER, suffix);
    // Hadoop's client connects to `address`, for which `hostname` is only the default.
    const host =
      web.host ?? namedHost(get(`address${suffix}`)) ?? namedHost(get(`hostname${suffix}`));
    return host === undefined ? [] : [toUrl(web, host)];
  };
  const single = webUrls('');
  const members = parseCommaList(get('ha.rm-ids')).flatMap((id) => webUrls(`.${id}`));
  const haEnabled = get('ha.enabled')?.toLowerCase();
  if (members.length === 0 || haEnabled === 'false') return single;
  // Without the property, Hadoop ignores the members. They are still better than no address.
  return haEnabled === 'true' || single.length === 0 ? members : single;
}

/**
 * The web URL of a ResourceManager on this machine, if a configuration runs jobs on YARN but names
 * no ResourceManager, as in Apache's guide for a single node. Otherwise null.
 */
export function assumedResourceManager(configuration: Configuration | null): string | null {
  const usesYarn = configuration?.get('mapreduce.framework.name') === 'yarn';
  if (!usesYarn || resourceManagerUrls(configuration).length > 0) return null;
  return toUrl(readWebAddress(configuration, RESOURCE_MANAGER), 'localhost');
}

/** The ResourceManagers that a client uses, separated by commas, or null if there are none. */
export function resourceManagerList(configuration: Configuration | null): string | null {
  return resourceManagerUrls(configuration).join(',') || assumedResourceManager(configuration);
}

/**
 * The web URL of the history server. It is on `masterHost`, unless a configuration names its host.
 */
export function historyServerUrl(configuration: Configuration | null, masterHost: string): string {
  const rpcHost = namedHost(configuration?.get('mapreduce.jobhistory.address'));
  // The value may come from the master's own configuration, in which localhost is the master.
  const isOnMaster = rpcHost === undefined || resolveLocalhost(rpcHost) === '127.0.0.1';
  return toUrl(readWebAddress(configuration, HISTORY_SERVER), isOnMaster ? masterHost : rpcHost);
}

/**
 * Returns false only if the two configurations clearly have different default file systems. Host
 * names are compared without their domain, and an IP address may match any host name.
 */
export function mayShareFileSystem(
  one: Configuration | null,
  other: Configuration | null,
): boolean {
  const [a, b] = [one, other].map((each) => {
    const [, host = '', port = '8020'] =
      /^(.*?)(?::(\d+))?$/.exec(defaultAuthority(each) ?? '') ?? [];
    return { host: resolveLocalhost(host), port };
  });
  // On the same host, different ports mean different file systems.
  if (a?.host === b?.host && a?.port !== b?.port) return false;
  const [mine, theirs] = [one, other].map((each) => nameNodeUrls(each, null).map(shortHost));
  if (mine === undefined || theirs === undefined || mine.length * theirs.length === 0) return true;
  return mine.some((a) => theirs.some((b) => a === b || isIpAddress(a) !== isIpAddress(b)));
}

/**
 * Like {@link mayShareFileSystem}, for a daemon on this machine. Both configurations then mean the
 * same by `localhost`, so `hdfs://localhost:9000` clearly differs from `hdfs://prod:9000`.
 */
export function mayShareLocalFileSystem(
  daemon: Configuration | null,
  client: Configuration | null,
): boolean {
  const ofDaemon = defaultAuthority(daemon);
  const ofClient = defaultAuthority(client);
  if (ofClient === null || daemon?.has('fs.defaultFS') !== true) return true;
  if (ofDaemon === null) return isThisMachine(hostOf(ofClient));
  const hosts = [hostOf(ofDaemon), hostOf(ofClient)];
  if (!hosts.some(isThisMachine)) return mayShareFileSystem(daemon, client);
  return hosts.every(isThisMachine) && (portOf(ofDaemon) ?? 8020) === (portOf(ofClient) ?? 8020);
}

function isThisMachine(host: string): boolean {
  const addresses = Object.values(networkInterfaces()).flatMap((each = []) =>
    each.map(({ address }) => address),
  );
  const names = ['localhost', '0.0.0.0', hostname(), ...addresses];
  return names.map(shortHost).includes(shortHost(host));
}

/**
 * Returns true only if the default file systems of a daemon and a client clearly are the same. Two
 * clusters may give their nameservices one name, so the name decides only if the daemon has not
 * loaded the settings of HDFS, as in Hadoop 2.10.
 */
export function sharesNameNode(daemon: Configuration, client: Configuration): boolean {
  const ofClient = [
    stripDefaultRpcPort(defaultAuthority(client) ?? ''),
    ...defaultRpcAddresses(client),
  ];
  return defaultRpcAddresses(daemon).some((address) => ofClient.includes(address));
}

/**
 * The RPC addresses of the default file system's NameNodes, or its authority if the configuration
 * lists none.
 */
function defaultRpcAddresses(configuration: Configuration): string[] {
  const service = stripDefaultRpcPort(defaultAuthority(configuration) ?? '');
  const addresses = [...configuration]
    .filter(([name]) => `${name}.`.startsWith(`${RPC_ADDRESS}.${service}.`))
    .map(([, address]) => stripDefaultRpcPort(address));
  return addresses.length > 0 ? addresses : [service];
}

/** `nn1` for `http://nn1.example.org:9870`. An IP address is returned whole. */
function shortHost(url: string): string {
  const hostname = resolveLocalhost(URL.parse(url)?.hostname ?? url);
  return isIpAddress(hostname) ? hostname : (hostname.split('.')[0] ?? hostname);
}

function isIpAddress(host: string): boolean {
  return /^[\d[]/.test(host);
}

function resolveLocalhost(host: string): string {
  return host === 'localhost' ? '127.0.0.1' : host;
}

/** The `host:port` or nameservice of `fs.defaultFS`, or null if that is not an `hdfs://` URI. */
export function defaultAuthority(configuration: Configuration | null): string | null {
  return /^hdfs:\/\/([^/]+)/.exec(configuration?.get('fs.defaultFS') ?? '')?.[1] ?? null;
}

/**
 * The nameservices and the NameNodes' RPC addresses in a configuration. Each can be the authority
 * of an `hdfs://` URI.
 */
export function configuredAuthorities(configuration: Configuration | null): string[] {
  const rpcAddresses = [...(configuration ?? [])]
    .filter(([name]) => name.startsWith(RPC_ADDRESS))
    .map(([, address]) => address);
  const haServices = [...(configuration?.keys() ?? [])]
    .filter((name) => name.startsWith(HA_MEMBERS))
    .map((name) => name.slice(HA_MEMBERS.length));
  return [
    ...parseCommaList(configuration?.get('dfs.nameservices')),
    ...haServices,
    ...rpcAddresses,
  ];
}

/**
 * The web URLs of the NameNodes that serve `hdfs://authority`, or of the default file system if
 * the authority is null. Empty if the configuration does not list them.
 *
 * @example
 * nameNodeUrls(configuration, 'prod'); // ['http://nn1:9870', 'http://nn2:9870']
 */
export function nameNodeUrls(
  configuration: Configuration | null,
  requested: string | null,
): string[] {
  return findNameNodes(configuration, requested).map(({ url }) => url);
}

/**
 * Returns true if a configuration has a web address for the default file system. Without one,
 * {@link nameNodeUrls} assumes the default port of Hadoop 3.
 */
export function hasNameNodeWebAddress(configuration: Configuration): boolean {
  return findNameNodes(configuration, null).some(({ isConfigured }) => isConfigured);
}

interface NameNode extends Pick<WebAddress, 'isConfigured'> {
  readonly url: string;
}

function findNameNodes(configuration: Configuration | null, requested: string | null): NameNode[] {
  const authority = requested ?? defaultAuthority(configuration);
  if (configuration === null || authority === null) return [];
  const get = (name: string): string | undefined => configuration.get(name);
  const common = readWebAddress(configuration, NAME_NODE);
  const nameNodesAt = (suffix: string): NameNode[] => {
    const web = readWebAddress(configuration, NAME_NODE, suffix);
    // Unlike a ResourceManager, a NameNode without its own web address has the common port.
    const { port, isConfigured } = web.isConfigured ? web : common;
    const host = web.host ?? namedHost(get(RPC_ADDRESS + suffix));
    return host === undefined ? [] : [{ url: toUrl({ ...web, port }, host), isConfigured }];
  };
  const service = stripDefaultRpcPort(authority);
  const members = parseCommaList(get(`dfs.ha.namenodes.${service}`));
  if (members.length > 0) return members.flatMap((member) => nameNodesAt(`.${service}.${member}`));
  if (parseCommaList(get('dfs.nameservices')).includes(service)) {
    const [first] = [...nameNodesAt(`.${service}`), ...nameNodesAt('')];
    if (first !== undefined) return [first];
  }
  // The authority is an RPC address: that of a nameservice's member, or of the only NameNode.
  const isRequested = (address?: string | null): boolean =>
    stripDefaultRpcPort(address ?? '') === service;
  const member = [...configuration.keys()]
    .find((name) => name.startsWith(`${RPC_ADDRESS}.`) && isRequested(get(name)))
    ?.slice(RPC_ADDRESS.length);
  if (member !== undefined) return nameNodesAt(member);
  if (!isRequested(defaultAuthority(configuration)) && !isRequested(get(RPC_ADDRESS))) return [];
  return [{ url: toUrl(common, hostOf(authority)), isConfigured: common.isConfigured }];
}

/** Strips the default RPC port, 8020, from the authority of an `hdfs://` URI. */
export function stripDefaultRpcPort(authority: string): string {
  return authority.replace(/:8020$/, '');
}

function hostOf(address: string): string {
  return address.replace(/:\d+$/, '');
}

/**
 * The host of `host:port`. Undefined for a wildcard, which tells only the daemon where to listen.
 */
function namedHost(address = ''): string | undefined {
  const host = hostOf(address);
  return ['', '0.0.0.0', '[::]'].includes(host) ? undefined : host;
}

function portOf(address = ''): number | undefined {
  const digits = /:(\d+)$/.exec(address)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
