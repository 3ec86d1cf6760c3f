// Starts, kills and restarts a primary and its replicas as real processes on the loopback
// interface.
import { spawnSync, type ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import { freePorts } from './hadoop/index.ts';
import { createSandbox, type ProcessResult, type Sandbox } from './lisping.ts';

/** A line that a daemon printed under `--json`. */
export type DaemonEvent = Readonly<Record<string, unknown>>;

export interface DaemonOptions {
  /** Added to the command line. */
  readonly flags?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
}

/** A `lisping primary` or `lisping replica`. It keeps its address and data across restarts. */
export class Daemon {
  readonly dataDir: string;
  /** What all its processes have logged so far. */
  readonly events: DaemonEvent[] = [];
  /**
   * Chosen at the first start. Its port is not ephemeral, so no outgoing connection can take it
   * during a restart.
   */
  address = '';
  readonly #spawn: () => ReturnType<Sandbox['start']>;
  #running: ReturnType<Sandbox['start']> | null = null;

  constructor(sandbox: Sandbox, name: string, command: readonly string[], options: DaemonOptions) {
    const { flags = [], environment = {} } = options;
    this.dataDir = sandbox.file(name);
    const common = ['--secret-file', sandbox.file('secret'), '--data-dir', this.dataDir, '--json'];
    this.#spawn = () =>
      sandbox.startWithEnv(environment, ...command, ...common, '--listen', this.address, ...flags);
  }

  /** The running process, for signals such as SIGSTOP. */
  get process(): ChildProcess {
    if (this.#running === null) throw new Error(`${this.dataDir} is not running`);
    return this.#running.process;
  }

  /** Starts the process, and resolves once it listens. */
  async start(): Promise<void> {
    if (this.address === '') {
      const [port] = await freePorts(1);
      this.address = `127.0.0.1:${port}`;
    }
    if (this.#running !== null) throw new Error(`${this.dataDir} is already running`);
    const { process, result } = (this.#running = this.#spawn());
    await new Promise<void>((resolve, reject) => {
      createInterface({ input: process.stdout! }).on('line', (line) => {
        // An error at startup is printed over several lines, and is reported below.
        if (!/^\{.*\}$/.test(line)) return;
        const event = JSON.parse(line) as DaemonEvent;
        this.events.push(event);
        if (event['event'] === 'listening') resolve();
      });
      result.then(({ stdout, stderr }) => reject(new Error(`Exited: ${stdout}${stderr}`)), reject);
    });
  }

  /** Resolves once the process has exited, or to null if it was not running. */
  async kill(signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<ProcessResult | null> {
    const running = this.#running;
    this.#running = null;
    running?.process.kill(signal);
    return (await running?.result) ?? null;
  }

  async restart(): Promise<void> {
    await this.kill();
    await this.start();
  }
}

export interface LiveCluster {
  readonly primary: Daemon;
  readonly replicas: readonly Daemon[];
  readonly secretFile: string;
  /** The flags that point `lisping run` and `lisping cancel` at the cluster. */
  readonly flags: readonly string[];
  /** The same as options of `run()`. */
  readonly options: { readonly on: string; readonly secretFile: string };
  /** Starts a replica with one slot. `join` may be the address of a proxy for the primary. */
  addReplica(options?: DaemonOptions & { readonly join?: string }): Promise<Daemon>;
  /** Kills every daemon, and deletes its data. */
  stop(): Promise<void>;
}

/**
 * Starts a cluster. The replicas listen when it resolves, but may not have registered yet.
 *
 * @example
 * const cluster = await startLiveCluster({ replicas: 2 });
 * afterAll(() => cluster.stop());
 * await sandbox.lisping('run', 'job.ts', ...cluster.flags, '--input', 'in', '--output', 'out');
 */
export async function startLiveCluster(options: {
  readonly replicas: number;
  readonly primary?: DaemonOptions;
  readonly replica?: DaemonOptions;
}): Promise<LiveCluster> {
  const sandbox = createSandbox({});
  const primary = new Daemon(sandbox, 'primary', ['primary'], options.primary ?? {});
  const replicas: Daemon[] = [];
  const stop = async (): Promise<void> => {
    await Promise.all([primary, ...replicas].map((daemon) => daemon.kill()));
    sandbox.remove();
  };
  const addReplica: LiveCluster['addReplica'] = async (given = options.replica ?? {}) => {
    const { join = primary.address }: { readonly join?: string } & DaemonOptions = given;
    const slots = given.flags?.includes('--slots') === true ? [] : ['--slots', '1'];
    const command = ['replica', '--join', join, ...slots];
    const replica = new Daemon(sandbox, `replica-${replicas.length}`, command, given);
    replicas.push(replica);
    await replica.start();
    return replica;
  };
  try {
    await primary.start();
    await Promise.all(Array.from({ length: options.replicas }, () => addReplica()));
  } catch (error) {
    await stop();
    throw error;
  }
  const [on, secretFile] = [primary.address, sandbox.file('secret')];
  const flags = ['--on', on, '--secret-file', secretFile];
  return { primary, replicas, secretFile, flags, options: { on, secretFile }, addReplica, stop };
}

/** An orphan stays a zombie in a container whose first process does not reap. */
export function isRunning(pid: number): boolean {
  const { stdout } = spawnSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' });
  return /^\s*[^Z\s]/.test(stdout);
}
