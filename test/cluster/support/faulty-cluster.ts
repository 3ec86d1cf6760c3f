// A live cluster into which a test can inject faults. Every connection between two nodes passes
// through a proxy.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import type { Sandbox } from '../../support/lisping.ts';
import { Daemon } from '../../support/live-cluster.ts';
import { mountSmallDisk, unmount } from '../../support/small-disk.ts';
import { startTcpProxy, type LinkFault, type TcpProxy } from './tcp-proxy.ts';

export const REPLICAS = 3;
export const LEASE_SECONDS = 2;
const DISK_BYTES = 16 * 1024 * 1024;

/**
 * `uplink` carries a replica's heartbeats, input and parts to and from the primary. `shuffle`
 * carries the fetches from that replica. `client` carries everything of `lisping run`.
 */
export type Fault =
  | { readonly kind: 'kill' | 'pause' | 'disk-full'; readonly target: 'primary' | 'replica' }
  | { readonly kind: 'wipe'; readonly target: 'replica' }
  | { readonly kind: LinkFault; readonly target: 'uplink' | 'shuffle' | 'client' };

export interface ActiveFault {
  /** Whether the cluster has run into the fault. */
  hasEffect(): boolean;
  heal(): Promise<unknown>;
}

interface Replica {
  readonly daemon: Daemon;
  readonly uplink: TcpProxy;
  readonly shuffle: TcpProxy;
}

export class FaultyCluster {
  readonly primary: Daemon;
  readonly replicas: Replica[] = [];
  readonly #hasSmallDisks: boolean;
  readonly #sandbox: Sandbox;
  readonly #disks: string[] = [];
  #client: TcpProxy | undefined;

  /**
   * With `hasSmallDisks`, each node mounts a disk of its own, which the fault `disk-full` needs.
   */
  constructor(sandbox: Sandbox, { hasSmallDisks }: { readonly hasSmallDisks: boolean }) {
    this.#hasSmallDisks = hasSmallDisks;
    this.#sandbox = sandbox;
    this.primary = this.#daemon('primary', ['primary', '--lease', String(LEASE_SECONDS)]);
  }

  get daemons(): Daemon[] {
    return [this.primary, ...this.replicas.map(({ daemon }) => daemon)];
  }

  /** The address for `lisping run --on`. */
  get address(): string {
    return this.#client!.address;
  }

  async start(): Promise<void> {
    await this.primary.start();
    this.#client = await startTcpProxy(() => this.primary.address);
    for (let index = 0; index < REPLICAS; index++) {
      const uplink = await startTcpProxy(() => this.primary.address);
      const shuffle = await startTcpProxy(() => daemon.address);
      const flags = ['--join', uplink.address, '--advertise', shuffle.address, '--slots', '2'];
      const daemon: Daemon = this.#daemon(`replica-${index}`, ['replica', ...flags]);
      this.replicas.push({ daemon, uplink, shuffle });
    }
    await Promise.all(this.replicas.map(({ daemon }) => daemon.start()));
  }

  /** `replica` is an index. It is ignored if the target is the primary or the client. */
  async inject({ kind, target }: Fault, replica: number): Promise<ActiveFault> {
    const { uplink, shuffle, daemon: replicaDaemon } = this.replicas[replica]!;
    const daemon = target === 'primary' ? this.primary : replicaDaemon;
    switch (kind) {
      case 'kill':
      case 'wipe':
        expect(await daemon.kill()).toMatchObject({ signal: 'SIGKILL' });
        if (kind === 'wipe') rmSync(daemon.dataDir, { recursive: true, maxRetries: 10 });
        return { hasEffect: () => true, heal: () => daemon.start() };
      case 'pause':
        expect(daemon.process.kill('SIGSTOP')).toBe(true);
        return { hasEffect: () => true, heal: async () => daemon.process.kill('SIGCONT') };
      case 'disk-full':
        return fillDisk(daemon, target === 'primary');
      case 'cut':
      case 'truncate':
      case 'stall':
      case 'slow': {
        const proxy = { uplink, shuffle, client: this.#client! }[target];
        const before = proxy.affected;
        proxy.fault = kind;
        return { hasEffect: () => proxy.affected > before, heal: async () => (proxy.fault = null) };
      }
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.daemons.map((daemon) => daemon.kill()));
    this.#client?.close();
    for (const { uplink, shuffle } of this.replicas) [uplink, shuffle].forEach((it) => it.close());
    for (const disk of this.#disks) unmount(disk);
  }

  #daemon(name: string, command: readonly string[]): Daemon {
    const disk = this.#sandbox.file(name);
    if (this.#hasSmallDisks) {
      mountSmallDisk(disk, DISK_BYTES);
      this.#disks.push(disk);
    } else {
      mkdirSync(disk);
    }
    return new Daemon(this.#sandbox, `${name}/data`, command, {});
  }
}

/** A primary exits if it cannot write its journal. It is restarted, as by a service manager. */
function fillDisk(daemon: Daemon, isPrimary: boolean): ActiveFault {
  const filler = join(dirname(daemon.dataDir), 'filler');
  const logged = daemon.events.length;
  expect(() => writeFileSync(filler, new Uint8Array(DISK_BYTES + 1))).toThrow('ENOSPC');
  return {
    hasEffect: () =>
      /ENOSPC|DISK_FULL|disk-full|disk is full/.test(JSON.stringify(daemon.events.slice(logged))),
    async heal() {
      rmSync(filler);
      if (!isPrimary) return;
      if (daemon.process.exitCode === 4) return await daemon.restart();
      // It may be about to exit.
      daemon.process.once('exit', (code) => code === 4 && void daemon.restart());
    },
  };
}
