// Starts Node processes under the permission model, and ensures that they die with the replica.
import { spawn, type ChildProcess, type ChildProcessByStdio } from 'node:child_process';
import { dirname } from 'node:path';
import type { Writable } from 'node:stream';

/**
 * A task in an endless loop cannot notice that its replica has been killed. So a shell reads the
 * list of running tasks whenever it changes, and kills them when the pipe closes. Windows has no
 * such shell, but ends the children of a process by itself.
 */
const WATCHDOG =
  'trap "" HUP INT TERM; while read -r line; do pids=$line; done; [ -z "$pids" ] || kill -9 $pids';
const HAS_WATCHDOG = process.platform !== 'win32';

export class Sandbox {
  readonly heapMiB: number;
  readonly #running = new Set<number>();
  #watchdog: ChildProcessByStdio<Writable, null, null> | null = null;

  constructor(heapMiB: number) {
    this.heapMiB = heapMiB;
  }

  /**
   * Runs the module `program`, which can read only the directory that it is in, and write only
   * `directory`. It cannot use the network. Neither path may contain a symbolic link. Descriptors 1
   * to 4 are pipes, and 5 is `fd`.
   */
  start(program: string, directory: string, fd: number | undefined): ChildProcess {
    const flags = [
      '--permission',
      `--allow-fs-read=${dirname(program)}`,
      `--allow-fs-write=${directory}`,
      // In some releases of Node, `node:sqlite` opens files without asking the permission model.
      '--no-experimental-sqlite',
      `--max-old-space-size=${this.heapMiB}`,
      '--no-warnings',
    ];
    const child = spawn(process.execPath, [...flags, program], {
      cwd: directory,
      env: { TZ: 'UTC' },
      stdio: ['ignore', 'pipe', 'pipe', 'pipe', 'pipe', fd ?? 'ignore'],
      // Ctrl-C drains the replica, and must not reach its tasks. So a task gets its own process
      // group, or on Windows its own hidden console. A detached process would outlive the replica
      // there.
      detached: HAS_WATCHDOG,
      windowsHide: true,
    });
    const { pid } = child;
    if (pid === undefined) return child;
    this.#running.add(pid);
    this.#updateWatchdog();
    return child.once('exit', () => {
      this.#running.delete(pid);
      this.#updateWatchdog();
    });
  }

  /** Call after the last process has exited. */
  close(): void {
    this.#watchdog?.stdin.end();
  }

  #updateWatchdog(): void {
    if (!HAS_WATCHDOG) return;
    if (this.#watchdog === null) {
      const restart = (): void => void (this.#watchdog = null);
      this.#watchdog = spawn('/bin/sh', ['-c', WATCHDOG], {
        env: {},
        stdio: ['pipe', 'ignore', 'ignore'],
        detached: true,
      });
      this.#watchdog.on('error', restart).on('exit', restart);
      this.#watchdog.stdin.on('error', () => undefined);
    }
    this.#watchdog.stdin.write(`${[...this.#running].join(' ')}\n`);
  }
}
