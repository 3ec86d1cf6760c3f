// Makes a job see another host: its name, its cores, its user and its process id.
import os from 'node:os';
import { replaceCalls } from '@lisping/runtime/host';

/** What a job can read of a simulated host. */
export interface Host {
  readonly name: string;
  readonly cores: number;
  readonly user: string;
  /** The id of the user, and of the user's group. */
  readonly uid: number;
  readonly pid: number;
}

/**
 * No Linux or macOS process has a higher id, so a job that signals a simulated id reaches no
 * process.
 */
const PID_MAX = 2 ** 22;

// The two hosts lie on either side of common tests, such as `cores > 4`, `uid === 0` and `pid % 2`.
export const LARGE_HOST: Host = {
  name: 'large-host.example',
  cores: 251,
  user: 'other-user',
  uid: 54_321,
  pid: PID_MAX + process.pid + 1,
};
export const SMALL_HOST: Host = {
  name: 'small-host',
  cores: 1,
  user: 'root',
  uid: 0,
  pid: PID_MAX + process.pid + 2,
};

/**
 * Answers each read of the host from `currentHost`, which returns null for the real one. Returns a
 * function that undoes this.
 */
export function replaceHost(currentHost: () => Host | null): () => void {
  const { cpus, userInfo } = os;
  const replaceFunction = (owner: object, name: string, simulate: (host: Host) => unknown) =>
    replaceCalls(owner, name, (real, self, args) => {
      const host = currentHost();
      return host === null ? Reflect.apply(real, self, args) : simulate(host);
    });
  const undo = [
    replaceFunction(os, 'hostname', ({ name }) => name),
    replaceFunction(os, 'availableParallelism', ({ cores }) => cores),
    replaceFunction(os, 'cpus', ({ cores }) => Array<unknown>(cores).fill(cpus()[0])),
    replaceFunction(os, 'userInfo', ({ user, uid }) => ({
      ...userInfo(),
      username: user,
      uid,
      gid: uid,
    })),
    ...['getuid', 'geteuid', 'getgid', 'getegid'].map((name) =>
      replaceFunction(process, name, ({ uid }) => uid),
    ),
    replaceValue(process, 'pid', () => currentHost()?.pid),
    replaceValue(process, 'ppid', () => currentHost()?.pid),
  ];
  // A flag of Node removes `navigator`.
  const navigator: unknown = Reflect.get(globalThis, 'navigator');
  if (typeof navigator === 'object' && navigator !== null)
    undo.push(replaceValue(navigator, 'hardwareConcurrency', () => currentHost()?.cores));
  return () => undo.forEach((restore) => restore());
}

/**
 * Makes `owner[name]` give the result of `simulate`, unless that is undefined. Returns a function
 * that undoes this.
 */
function replaceValue(owner: object, name: string, simulate: () => unknown): () => void {
  const original = Object.getOwnPropertyDescriptor(owner, name);
  const real: unknown = Reflect.get(owner, name);
  Reflect.defineProperty(owner, name, { configurable: true, get: () => simulate() ?? real });
  return () => {
    if (original === undefined) Reflect.deleteProperty(owner, name);
    else Reflect.defineProperty(owner, name, original);
  };
}
