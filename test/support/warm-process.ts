// Runs one command after another in the same child process, which loads the executable only once.
// That saves about two thirds of the time of a short command. Each command still parses its flags,
// bundles its job, starts new threads, and prints to real pipes. command-loop.mjs is the child's
// side.
import { spawn, type ChildProcessByStdio } from 'node:child_process';
import { once } from 'node:events';
import type { Readable, Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';

/** A finished command's exit status and output. */
export interface ProcessResult {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stdout: string;
  readonly stderr: string;
}

interface WarmProcess {
  readonly child: ChildProcessByStdio<Writable, Readable, Readable>;
  /**
   * The environment, as JSON. Node and Lisping read some variables only once, so a process serves
   * one environment.
   */
  readonly environment: string;
  readonly exited: Promise<unknown>;
}

const COMMAND_LOOP = fileURLToPath(new URL('command-loop.mjs', import.meta.url));

/** Follows the output of a command on both pipes, and precedes its exit code. */
const MARKER = '@@end of the command@@';
const TRAILER = new RegExp(`${MARKER}(\\d+)\\n$`);

/** Bounds the memory of a test file that uses many environments. */
const IDLE_PROCESSES_MAX = 4;

/** The processes that wait for a command, from the least to the most recently used. */
const idle: WarmProcess[] = [];

/** Runs `lisping` with these arguments. Concurrent calls get separate processes. */
export async function runInWarmProcess(
  cwd: string,
  env: NodeJS.ProcessEnv,
  args: readonly string[],
): Promise<ProcessResult> {
  const warm = takeIdleProcess(env) ?? startProcess(env);
  const { child } = warm;
  child.send({ cwd, args });
  const [stdout, stderr] = await Promise.all([readOutput(child.stdout), readOutput(child.stderr)]);
  const printed = { stdout: stdout.replace(TRAILER, ''), stderr: stderr.replace(TRAILER, '') };
  const code = TRAILER.exec(stdout)?.[1];
  if (code === undefined) {
    // The command has ended the process.
    await warm.exited;
    return { code: child.exitCode, signal: child.signalCode, ...printed };
  }
  idle.push(warm);
  await stopProcesses(idle.splice(0, Math.max(0, idle.length - IDLE_PROCESSES_MAX)));
  return { code: Number(code), signal: null, ...printed };
}

/** Ends the idle processes. */
export async function stopWarmProcesses(): Promise<void> {
  await stopProcesses(idle.splice(0));
}

function takeIdleProcess(env: NodeJS.ProcessEnv): WarmProcess | undefined {
  const wanted = JSON.stringify(env);
  const index = idle.findLastIndex(({ environment }) => environment === wanted);
  return index === -1 ? undefined : idle.splice(index, 1)[0];
}

function startProcess(env: NodeJS.ProcessEnv): WarmProcess {
  const child = spawn(process.execPath, [COMMAND_LOOP, MARKER], {
    env,
    stdio: ['pipe', 'pipe', 'pipe', 'ipc'],
  }) as WarmProcess['child']; // Node's types know the pipes only if there are three entries.
  return { child, environment: JSON.stringify(env), exited: once(child, 'exit') };
}

async function stopProcesses(processes: readonly WarmProcess[]): Promise<void> {
  for (const { child } of processes) child.disconnect();
  await Promise.all(processes.map(({ exited }) => exited));
}

/** Reads up to the end of the trailer, or to the end of the pipe. */
function readOutput(pipe: Readable): Promise<string> {
  return new Promise((resolve) => {
    let text = '';
    const onEnd = (): void => {
      pipe.off('data', onData).off('end', onEnd);
      resolve(text);
    };
    const onData = (chunk: string): void => {
      text += chunk;
      if (TRAILER.test(text.slice(-2 * MARKER.length))) onEnd();
    };
    pipe.setEncoding('utf8').on('data', onData).on('end', onEnd);
  });
}
