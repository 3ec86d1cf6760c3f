// The Kerberos realm of a secure test cluster. It lives in one directory, and neither reads nor
// changes the machine's own Kerberos configuration.
import { execFile } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

export const REALM = 'LISPING.TEST';

/** Where Debian installs the KDC's programs. It is not on an ordinary user's PATH. */
export const SYSTEM_PATH = '/usr/sbin';

/** The users who can log in. `hdfs` is the superuser. */
export const USERS = ['ann', 'bob', 'hdfs'] as const;
export type User = (typeof USERS)[number];

const SERVICES = ['nn', 'dn', 'rm', 'nm', 'jhs', 'hive', 'HTTP'];

export interface Realm {
  readonly realm: string;
  /** The KDC's `host:port`, as it is written in `config`. */
  readonly kdc: string;
  /** The path of krb5.conf. */
  readonly config: string;
  /** The path of the keytab, which has the keys of all users and services. */
  readonly keytab: string;
  readonly directory: string;
}

/** The variables with which a command runs as a logged-in user. */
export type Login = Readonly<Record<'KRB5_CONFIG' | 'KRB5CCNAME', string>>;

/** Creates the realm's configuration, database and keytab. It does not start the KDC. */
export async function createRealm(directory: string, port: number): Promise<Realm> {
  const realm: Realm = {
    realm: REALM,
    kdc: `127.0.0.1:${port}`,
    config: join(directory, 'krb5.conf'),
    keytab: join(directory, 'keytab'),
    directory,
  };
  writeFileSync(realm.config, clientConfig(realm));
  writeFileSync(join(directory, 'kdc.conf'), kdcConfig(realm));
  const env = realmEnvironment(realm);
  const run = async (program: string, args: string[], lines: string[]): Promise<void> => {
    const running = promisify(execFile)(program, args, { env });
    running.child.stdin?.on('error', () => undefined).end(`${lines.join('\n')}\n`);
    await running;
  };
  const password = randomBytes(16).toString('hex');
  await run('kdb5_util', ['create', '-s'], [password, password]);
  const principals = [...USERS, ...SERVICES.map((service) => `${service}/localhost`)];
  await run(
    'kadmin.local',
    ['-p', 'admin'],
    principals.flatMap((name) => [`addprinc -randkey ${name}`, `ktadd -k ${realm.keytab} ${name}`]),
  );
  return realm;
}

/** The environment of the KDC and the daemons. It hides the ticket of the user who starts them. */
export function realmEnvironment({ config, directory }: Realm): NodeJS.ProcessEnv {
  return {
    ...process.env,
    PATH: `${process.env['PATH']}:${SYSTEM_PATH}`,
    KRB5_CONFIG: config,
    KRB5_KDC_PROFILE: join(directory, 'kdc.conf'),
    KRB5CCNAME: `FILE:${join(directory, 'no-ticket')}`,
  };
}

/** Runs `kinit` with a new ticket cache. `lifetime` is in its format, such as `2s` or `1h`. */
export async function logIn(realm: Realm, user: User, lifetime = '7d'): Promise<Login> {
  const cache = join(realm.directory, `${user}-${randomUUID()}`);
  const login = { KRB5_CONFIG: realm.config, KRB5CCNAME: `FILE:${cache}` };
  await promisify(execFile)('kinit', ['-l', lifetime, '-k', '-t', realm.keytab, user], {
    env: { ...process.env, ...login },
  });
  return login;
}

function clientConfig({ kdc }: Realm): string {
  return `[libdefaults]
  default_realm = ${REALM}
  dns_lookup_kdc = false
  dns_lookup_realm = false
  dns_canonicalize_hostname = false
  rdns = false
  qualify_shortname = ""
  udp_preference_limit = 1
[realms]
  ${REALM} = {
    kdc = ${kdc}
  }
`;
}

function kdcConfig({ kdc, directory }: Realm): string {
  return `[kdcdefaults]
  kdc_listen = ${kdc}
  kdc_tcp_listen = ${kdc}
[realms]
  ${REALM} = {
    database_name = ${join(directory, 'principal')}
    key_stash_file = ${join(directory, 'stash')}
    max_life = 7d
  }
[logging]
  kdc = STDERR
`;
}
