// Finds the metastore's servers, and how to talk to them, in LISPING_CATALOG and hive-site.xml.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { LispingError } from '@lisping/core';
import { hadoopUser, parseCommaList, readConfiguration, redactUrl } from '@lisping/storage/hdfs';

export type Environment = Readonly<Record<string, string | undefined>>;

type Login =
  | { readonly kind: 'simple'; readonly user: string }
  /**
   * `principal` is the server's, such as `hive/_HOST@REALM`. `environment` locates the user's
   * ticket.
   */
  | { readonly kind: 'kerberos'; readonly principal: string; readonly environment: Environment };

export interface MetastoreSettings {
  /** In the order in which they are tried. Each has a port. */
  readonly servers: readonly URL[];
  /** The variable or the property that lists the servers. */
  readonly source: string;
  readonly login: Login;
  readonly usesTls: boolean;
  readonly isFramed: boolean;
  /** The time limit of one call. */
  readonly timeoutMs: number;
}

interface HiveSite {
  readonly file: string;
  /**
   * Takes the name of a property without `hive.metastore.`, and the one without `metastore.` if
   * Hive 3 changed it.
   */
  get(name: string, newName?: string): string | undefined;
}

const DEFAULT_PORT = '9083';
/** Hive's default. */
const DEFAULT_TIMEOUT = '600s';
/** The longest delay of a timer. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;
const TIME_UNITS = [
  [/^(ms|msec\w*)$/, 1],
  [/^(|s|sec\w*)$/, 1000],
  [/^(m|min\w*)$/, 60_000],
  [/^(h|hours?)$/, 3_600_000],
  [/^(d|days?)$/, 86_400_000],
] as const;

/** The properties of which only some values are supported. Each may also be unset. */
const SUPPORTED_VALUES: Readonly<Record<string, readonly string[]>> = {
  'thrift.compact.protocol.enabled': ['false'],
  'client.transport.mode': ['binary'],
  'client.auth.mode': ['nosasl', 'kerberos'],
  'service.discovery.mode': [],
  'catalog.default': ['hive'],
};

/**
 * Returns null if no metastore is configured, or if LISPING_CATALOG names another kind of catalog.
 *
 * @throws `LISPING_E_CONFIG` if a setting is invalid or unsupported.
 */
export function findSettings(environment: Environment): MetastoreSettings | null {
  const catalog = environment['LISPING_CATALOG']?.trim() ?? '';
  if (catalog !== '' && !/^thrift:/i.test(catalog)) return null;
  const site = readHiveSite(environment);
  const urls = parseCommaList(catalog || site.get('uris', 'thrift.uris'));
  if (urls.length === 0) return null;
  assertSupported(site);
  const source = catalog === '' ? `hive.metastore.uris in ${site.file}` : 'LISPING_CATALOG';
  return {
    servers: urls.map((url) => parseServer(url, source)),
    source,
    login: chooseLogin(site, environment),
    usesTls: isEnabled(site, 'use.SSL'),
    isFramed: isEnabled(site, 'thrift.framed.transport.enabled'),
    timeoutMs: parseTimeout(site),
  };
}

function readHiveSite(environment: Environment): HiveSite {
  const file = [environment['HIVE_CONF_DIR'], environment['HADOOP_CONF_DIR']]
    .flatMap((directory) => (directory ? [join(directory, 'hive-site.xml')] : []))
    .find((path) => existsSync(path));
  if (file === undefined) return { file: 'hive-site.xml', get: () => undefined };
  const properties = readConfiguration([file], environment);
  return {
    file,
    get: (name, newName = name) =>
      properties.get(`metastore.${newName}`) ?? properties.get(`hive.metastore.${name}`),
  };
}

function isEnabled(site: HiveSite, name: string): boolean {
  return site.get(name)?.toLowerCase() === 'true';
}

function assertSupported(site: HiveSite): void {
  for (const [name, supported] of Object.entries(SUPPORTED_VALUES)) {
    const value = site.get(name);
    if (value === undefined || supported.includes(value.toLowerCase())) continue;
    throw configError(
      `Unsupported setting metastore.${name}=${value} in ${site.file}`,
      'If a server of the metastore works without it, point HIVE_CONF_DIR at a copy of the file that lacks the setting, and lists that server in hive.metastore.uris.',
    );
  }
}

function parseServer(text: string, source: string): URL {
  if (!/^thrift:\/\/[^@/?#]+\/?$/i.test(text) || !URL.canParse(text)) {
    throw configError(
      `Invalid metastore URL "${redactUrl(text)}" in ${source}`,
      'List the servers as thrift://HOST:PORT,thrift://HOST:PORT.',
    );
  }
  const { hostname, port } = new URL(text);
  return new URL(`thrift://${hostname.toLowerCase()}:${port || DEFAULT_PORT}`);
}

function chooseLogin(site: HiveSite, environment: Environment): Login {
  const named = environment['LISPING_CATALOG_PRINCIPAL']?.trim();
  if (!named && !isEnabled(site, 'sasl.enabled'))
    return { kind: 'simple', user: hadoopUser(environment) };
  const principal =
    named || site.get('client.kerberos.principal') || site.get('kerberos.principal');
  if (principal === undefined) {
    throw configError(
      `${site.file} enables Kerberos, but lacks hive.metastore.kerberos.principal`,
      "Set LISPING_CATALOG_PRINCIPAL to the metastore's principal, such as hive/_HOST@REALM.",
    );
  }
  return { kind: 'kerberos', principal, environment };
}

/** As in Hive, a number without a unit is in seconds, and 0 means no limit. */
function parseTimeout(site: HiveSite): number {
  const text = site.get('client.socket.timeout') ?? DEFAULT_TIMEOUT;
  const [, count, unit = ''] = /^(\d+)\s*(\w*)$/.exec(text.toLowerCase()) ?? [];
  const [, unitMs] = TIME_UNITS.find(([pattern]) => pattern.test(unit)) ?? [];
  if (count === undefined || unitMs === undefined) {
    throw configError(
      `Invalid hive.metastore.client.socket.timeout "${text}" in ${site.file}`,
      `Set it to a duration such as ${DEFAULT_TIMEOUT}.`,
    );
  }
  return Math.min(Number(count) * unitMs || Infinity, TIMEOUT_MS_MAX);
}

function configError(message: string, hint: string): LispingError {
  return new LispingError('LISPING_E_CONFIG', message, { hint });
}
