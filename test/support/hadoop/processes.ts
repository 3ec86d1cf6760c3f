// Starts and stops processes that outlive their parent. Pids are reused, so a process is identified
// by its pid together with its start time.
import { spawn } from 'node:child_process';
import { closeSync, openSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const POLL_MS = 50;
const EXIT_TIMEOUT_MS = 10_000;

/** Identifies a process. */
export interface ProcessRef {
  readonly pid: number;
  /** In clock ticks since boot, from /proc. */
  readonly startTime: string;
}

/** Starts a process in its own session, and appends its output to `log`. */
export function startDetached(
  command: readonly string[],
  options: { readonly cwd: string; readonly env: NodeJS.ProcessEnv; readonly log: string },
): ProcessRef {
  const [program, ...args] = command;
  if (program === undefined) throw new Error('The command is empty');
  const log = openSync(options.log, 'a');
  const child = spawn(program, args, {
    cwd: options.cwd,
    env: options.env,
    detached: true,
    stdio: ['ignore', log, log],
  });
  closeSync(log);
  child.on('error', () => undefined); // a failed spawn is detected through `pid` below
  child.unref();
  if (child.pid === undefined) throw new Error(`Cannot start ${program}`);
  return { pid: child.pid, startTime: startTimeOf(child.pid) ?? 'gone' };
}

export function isAlive({ pid, startTime }: ProcessRef): boolean {
  return startTimeOf(pid) === startTime;
}

/** Sends SIGTERM, and SIGKILL after ten seconds. Resolves when all processes have exited. */
export async function stopAll(processes: readonly ProcessRef[]): Promise<void> {
  signal(processes, 'SIGTERM');
  if (await waitForExit(processes, EXIT_TIMEOUT_MS)) return;
  await killAll(processes);
}

/** Sends SIGKILL. Resolves when all processes have exited. */
export async function killAll(processes: readonly ProcessRef[]): Promise<void> {
  signal(processes, 'SIGKILL');
  if (await waitForExit(processes, EXIT_TIMEOUT_MS)) return;
  const left = processes.filter(isAlive).map(({ pid }) => pid);
  throw new Error(`Processes ${left.join(', ')} did not exit`);
}

/** The processes whose working directory is in or below one of these directories. */
export function processesWorkingIn(directories: readonly string[]): ProcessRef[] {
  const found: ProcessRef[] = [];
  for (const name of readdirSync('/proc')) {
    const pid = Number(name);
    if (!Number.isInteger(pid) || pid === process.pid) continue;
    const startTime = startTimeOf(pid);
    const at = `${workingDirectoryOf(pid)}/`;
    const isThere = directories.some((directory) => at.startsWith(`${directory}/`));
    if (startTime !== null && isThere) found.push({ pid, startTime });
  }
  return found;
}

function signal(processes: readonly ProcessRef[], name: NodeJS.Signals): void {
  for (const each of processes) {
    if (!isAlive(each)) continue;
    try {
      process.kill(each.pid, name);
    } catch {
      // It has just exited.
    }
  }
}

async function waitForExit(processes: readonly ProcessRef[], withinMs: number): Promise<boolean> {
  for (let waitedMs = 0; waitedMs <= withinMs; waitedMs += POLL_MS) {
    if (!processes.some(isAlive)) return true;
    await sleep(POLL_MS);
  }
  return false;
}

/** Returns null if the process does not exist or is a zombie. */
function startTimeOf(pid: number): string | null {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The program name, in parentheses, may contain spaces, so count fields from after it.
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
    return fields[0] === 'Z' ? null : (fields[19] ?? null);
  } catch {
    return null;
  }
}

function workingDirectoryOf(pid: number): string {
  try {
    return readlinkSync(`/proc/${pid}/cwd`);
  } catch {
    return '';
  }
}
