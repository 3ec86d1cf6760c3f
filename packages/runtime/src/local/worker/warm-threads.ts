// Keeps the threads of `run()`, `simulate()` and `check()` for a later call with the same program.
// To start a thread and evaluate the engine costs far more than a small run does, which matters to
// a service that calls `run()` for each request, and to a property test.
//
// Every task evaluates the program afresh, so an idle thread holds no variables of the job, and
// `thread-state.ts` looks for whatever else the job has left. State inside Node's modules, such as
// a patch of `fs`, is not noticed. That is why only the same program may reuse a thread.
import type { JobModule } from '@lisping/runtime/bundle';
import { workersThatFit } from '@lisping/runtime/host';
import { TaskThread, type ThreadRun } from './task-thread.ts';

const IDLE_MS = 60_000;

interface ReusableThread {
  /** False once the thread has ended. */
  readonly isIdle: boolean;
  stop(): Promise<void>;
}

interface IdleThread {
  readonly thread: ReusableThread;
  readonly key: string;
  readonly expiry: NodeJS.Timeout;
}

/** The oldest comes first. */
const idle = new Set<IdleThread>();
let idleMax = 2 * workersThatFit();

/** For a process that makes only one run, and so has no use for idle threads. */
export function keepNoThreads(): void {
  idleMax = 0;
}

export function keepsThreads(): boolean {
  return idleMax > 0;
}

export function hasIdleThreads(): boolean {
  return idle.size > 0;
}

/** Provides the threads of one run. */
export class RunThreads {
  readonly #run: ThreadRun;
  /** The threads that this run has used, with their conditions. */
  readonly #taken = new Map<TaskThread, string>();
  #compiled: JobModule | undefined;

  constructor(run: ThreadRun) {
    this.#run = { ...run, mayStay: keepsThreads() };
  }

  /** The modules that can appear in the threads' stack traces. */
  get modules(): JobModule[] {
    return [...this.#taken.keys()].flatMap(({ module }) => module ?? []);
  }

  /**
   * Waits for the job file to be compiled if any thread is idle, since `take` needs the code to
   * find a thread with the same program. Otherwise it returns at once, so that a new thread boots
   * during the compilation. Call it before `take`.
   */
  async prepare(): Promise<void> {
    if (hasIdleThreads()) this.#compiled = await this.#run.module;
  }

  /** Returns an idle thread that fits, or else a new one. */
  take(): TaskThread {
    const conditions = currentConditions();
    const warm = this.#compiled && takeThread(TaskThread, threadKey(this.#compiled, conditions));
    warm?.resume(this.#run);
    const thread = warm ?? new TaskThread(this.#run);
    this.#taken.set(thread, conditions);
    return thread;
  }

  /**
   * Call after the run has succeeded. Keeps the threads that can serve another run, and stops the
   * others.
   */
  async release(): Promise<void> {
    for (const [thread, conditions] of this.#taken) {
      if (thread.isIdle) keepThread(thread, threadKey(thread.module ?? null, conditions));
      else await thread.stop();
    }
  }
}

/**
 * Returns the time zone and the working directory as one key. A thread is reused only if they are
 * as when it started.
 */
function currentConditions(): string {
  return JSON.stringify([process.env['TZ'], process.cwd()]);
}

/** Returns what two calls must have in common to share a thread. */
export function threadKey(
  module: JobModule | null,
  conditions: string = currentConditions(),
): string {
  return JSON.stringify([module?.codeHash, module?.file, module?.exportName, conditions]);
}

/** Removes the newest thread with this class and key from the pool, and returns it. */
export function takeThread<Thread extends ReusableThread>(
  kind: new (...args: never[]) => Thread,
  key: string,
): Thread | undefined {
  for (const entry of [...idle].reverse()) {
    const { thread } = entry;
    if (entry.key !== key || !thread.isIdle || !(thread instanceof kind)) continue;
    forget(entry);
    return thread;
  }
  return undefined;
}

/** Adds an idle thread to the pool. If the pool is full, its oldest thread ends. */
export function keepThread(thread: ReusableThread, key: string): void {
  const entry: IdleThread = {
    thread,
    key,
    expiry: setTimeout(() => evict(entry), IDLE_MS).unref(),
  };
  idle.add(entry);
  const [oldest = entry] = idle;
  if (idle.size > idleMax) evict(oldest);
}

function evict(entry: IdleThread): void {
  forget(entry);
  void entry.thread.stop();
}

function forget(entry: IdleThread): void {
  idle.delete(entry);
  clearTimeout(entry.expiry);
}
