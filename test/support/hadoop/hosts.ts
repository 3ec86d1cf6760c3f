// Makes several hosts on one machine, out of Linux namespaces. It needs root, util-linux and
// iproute2.
//
//   master  10.94.0.1   the test itself, the NameNode, the ResourceManager and the history server
//   worker1 10.94.0.11  a DataNode and a NodeManager
//   worker2 10.94.0.12  and so on
//
// The master has namespaces too, so the machine's own network and /etc/hosts do not change, and
// nothing outside can reach the cluster. When a host's first process ends, the kernel kills its
// other processes.
import { execFileSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { checkout } from './paths.ts';

export const MASTER = 'master';
const MASTER_ADDRESS = '10.94.0.1';

/** Runs a command with its own host name, mounts and processes. */
const UNSHARE = ['unshare', '--uts', '--mount', '--pid', '--mount-proc', '--kill-child'];

/**
 * The host name of a worker. It also names the worker's network namespace, and its link to the
 * master.
 */
export function workerName(index: number): string {
  return `worker${index + 1}`;
}

/**
 * Returns a command line that creates the master and a network for `workers` hosts, and runs
 * `command` on the master.
 */
export function onMaster(command: readonly string[], workers: number): string[] {
  const script = [
    `hostname ${MASTER}`,
    'mount -t tmpfs tmpfs /run', // `ip netns` keeps its names there
    `printf '127.0.0.1 localhost\\n${MASTER_ADDRESS} ${MASTER}\\n' > /run/hosts`,
    'ip link set lo up',
    'ip link add name switch type bridge',
    `ip address add ${MASTER_ADDRESS}/24 dev switch`,
    'ip link set switch up',
    ...Array.from({ length: workers }, (_, index) => connectWorker(index)).flat(),
    'mount --bind /run/hosts /etc/hosts',
    quote(command),
  ];
  return [...UNSHARE, '--net', 'sh', '-ec', script.join('\n')];
}

function connectWorker(index: number): string[] {
  const name = workerName(index);
  const address = `10.94.0.${11 + index}`;
  return [
    `echo ${address} ${name} >> /run/hosts`,
    `ip netns add ${name}`,
    `ip link add name ${name} type veth peer name eth0 netns ${name}`,
    `ip link set ${name} master switch`,
    `ip link set ${name} up`,
    `ip -n ${name} address add ${address}/24 dev eth0`,
    `ip -n ${name} link set eth0 up`,
    `ip -n ${name} link set lo up`,
  ];
}

/**
 * Returns a command line with which the master boots a worker that runs `daemons`. The worker sees
 * a directory of its own at `data`. It sees neither this checkout nor a Node on the PATH, so a task
 * has only what was shipped.
 */
export function onWorker(
  name: string,
  data: string,
  daemons: readonly (readonly string[])[],
): string[] {
  const setUp = [
    ['hostname', name],
    ['mkdir', join(data, name)],
    ['mount', '--bind', join(data, name), data],
    ...findNodeBinaries().map((file) => ['mount', '--bind', '/dev/null', file]),
    ['mount', '-t', 'tmpfs', 'tmpfs', checkout],
  ];
  const script = [...setUp.map(quote), ...daemons.map((daemon) => `${quote(daemon)} &`), 'wait'];
  return ['nsenter', `--net=/run/netns/${name}`, ...UNSHARE, 'sh', '-ec', script.join('\n')];
}

/** Cuts a worker off the network. Its peers get no reset, so they notice only through timeouts. */
export function disconnectWorker(name: string): void {
  execFileSync('ip', ['link', 'delete', name]);
}

function findNodeBinaries(): string[] {
  const onPath = (process.env['PATH'] ?? '').split(delimiter).map((each) => join(each, 'node'));
  const files = [process.execPath, ...onPath].filter((file) => existsSync(file));
  return [...new Set(files.map((file) => realpathSync(file)))];
}

function quote(command: readonly string[]): string {
  return command.map((word) => `'${word.replaceAll("'", `'\\''`)}'`).join(' ');
}
