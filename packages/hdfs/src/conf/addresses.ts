// Derives the web addresses of the ResourceManager and the NameNodes from a Hadoop configuration.
import { parseCommaList } from './comma-list.ts';
import type { Configuration } from './configuration.ts';

const RPC_ADDRESS = 'dfs.namenode.rpc-address';
const HA_MEMBERS = 'dfs.ha.namenodes.';

/** The web URLs (`http://host:port`) of the configured ResourceManagers. */
export function resourceManagerUrls(configuration: Configuration | null): string[] {
  const isSecure = configuration?.get('yarn.http.policy') === 'HTTPS_ONLY';
  const [scheme, kind, port] = isSecure
    ? ['https', 'webapp.https.address', 8090]
    : ['http', 'webapp.address', 8088];
  const ids = parseCommaList(configuration?.get('yarn.resourcemanager.ha.rm-ids'));
  return (ids.length === 0 ? [''] : ids.map((id) => `.${id}`)).flatMap((suffix) => {
    const address = configuration?.get(`yarn.resourcemanager.${kind}${suffix}`);
    const host = configuration?.get(`yarn.resourcemanager.hostname${suffix}`);
    if (address !== undefined) {
      return `${scheme}://${host === undefined ? address : replaceWildcardHost(address, host)}`;
    }
    return host === undefined ? [] : `${scheme}://${host}:${port}`;
  });
}

/** The same as a comma-separated list, or null if none is configured. */
export function resourceManagerList(configuration: Configuration | null): string | null {
  return resourceManagerUrls(configuration).join(',') || null;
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
 * Returns true only if the default file systems of a daemon and a client clearly are the same. Two clusters may give their
 * nameservices one name, so the name decides only if the daemon has not loaded the settings of HDFS, as in Hadoop 2.10.
 */
export function sharesNameNode(daemon: Configuration, client: Configuration): boolean {
  const ofClient = [
    stripDefaultRpcPort(defaultAuthority(client) ?? ''),
    ...defaultRpcAddresses(client),
  ];
  return defaultRpcAddresses(daemon).some((address) => ofClient.includes(address));
}

/** The RPC addresses of the default file system's NameNodes, or its authority if the configuration lists none. */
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

/** The nameservices and the NameNodes' RPC addresses in a configuration. Each can be the authority of an `hdfs://` URI. */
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
  const authority = requested ?? defaultAuthority(configuration);
  if (configuration === null || authority === null) return [];
  const get = (name: string): string | undefined => configuration.get(name);
  const [scheme, kind, port] =
    get('dfs.http.policy') === 'HTTPS_ONLY'
      ? ['https', 'https-address', '9871']
      : ['http', 'http-address', '9870'];
  /** `suffix` selects a nameservice or HA member. The web host defaults to the RPC host. */
  const webUrls = (suffix: string): string[] => {
    const rpcHost = hostOf(get(`dfs.namenode.rpc-address${suffix}`) ?? '');
    const web = get(`dfs.namenode.${kind}${suffix}`) ?? (rpcHost && `${rpcHost}:${port}`);
    return web === ''
      ? []
      : [`${scheme}://${replaceWildcardHost(web, rpcHost || hostOf(authority))}`];
  };
  const service = stripDefaultRpcPort(authority);
  const members = parseCommaList(get(`dfs.ha.namenodes.${service}`));
  if (members.length > 0) return members.flatMap((member) => webUrls(`.${service}.${member}`));
  if (parseCommaList(get('dfs.nameservices')).includes(service)) {
    const web = webUrls(`.${service}`);
    return web.length > 0 ? web : webUrls('');
  }
  const own = [defaultAuthority(configuration), get('dfs.namenode.rpc-address')];
  if (!own.some((each) => stripDefaultRpcPort(each ?? '') === service)) {
    // The authority may be the RPC address of one NameNode of a nameservice.
    const [setting] =
      [...configuration].find(
        ([name, address]) =>
          name.startsWith(RPC_ADDRESS) && stripDefaultRpcPort(address) === service,
      ) ?? [];
    return setting === undefined ? [] : webUrls(setting.slice(RPC_ADDRESS.length));
  }
  const web = webUrls('');
  return web.length > 0 ? web : [`${scheme}://${hostOf(authority)}:${port}`];
}

/** Replaces a wildcard bind address (0.0.0.0 or [::]) with `host`. */
export function replaceWildcardHost(address: string, host: string): string {
  return address.replace(/^(0\.0\.0\.0|\[::\])(?=:)/, host);
}

/** Strips the default RPC port, 8020, from the authority of an `hdfs://` URI. */
export function stripDefaultRpcPort(authority: string): string {
  return authority.replace(/:8020$/, '');
}

function hostOf(address: string): string {
  return address.replace(/:\d+$/, '');
}
