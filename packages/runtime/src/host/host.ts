// Prepares a thread or process to run a job's code. Every patch of Node that lasts for the life of
// such a host is installed here, in one order (ADR 59). It ships with the job, so it must not
// import esbuild.
import { syncBuiltinESMExports } from 'node:module';
import {
  allowCloningVariables,
  enterEnvironment,
  enterVariables,
  type JobEnvironment,
  type ReportReads,
} from './environment.ts';
import { interceptClock, interceptCrypto } from './impure-sources.ts';
import { printSynchronously } from './printing.ts';
import { installGuards } from './guards/hook.ts';
import { watchUnbundled, type UnbundledWatcher } from './unbundled.ts';
import { STACK_FRAMES } from './stack.ts';

/** The settings of a thread or process that runs only one job's code. */
export interface HostOptions {
  readonly environment: JobEnvironment;
  /**
   * True on the client of a cluster, which evaluates the job file to plan its passes, and may run
   * small ones. [default: false]
   */
  readonly isClusterClient?: boolean | undefined;
  /** Installs the host's own patches. */
  readonly patch?: (() => void) | undefined;
}

/** Reports what a job has used that its tasks on a cluster do not have. */
export interface Watchers extends UnbundledWatcher {
  readonly reportReads: ReportReads;
}

/** For code that runs on the caller's thread, which Lisping must not change. */
export const NO_WATCHERS: Watchers = {
  reportReads: (counters) => counters,
  reportUnbundled: (counters) => counters,
  explainUnbundled: (error) => error,
  resetUnbundled: () => undefined,
};

/**
 * Enters the environment of the job's tasks, and starts the watchers. Call it once, before any of
 * the job's code runs. `evaluateProgram` does so.
 *
 * @param jobFile - Null in a portable bundle, which is a job that was packed to run on another
 * machine.
 */
export function prepareHost(jobFile: string | null, options: HostOptions): Watchers {
  Error.stackTraceLimit = Math.max(Error.stackTraceLimit, STACK_FRAMES);
  installGuards();
  printSynchronously();
  const isForCluster = jobFile === null || options.isClusterClient === true;
  const reportReads = enterEnvironment(process, options.environment, isForCluster);
  allowCloningVariables();
  interceptClock();
  interceptCrypto();
  options.patch?.();
  // This comes last, so that it sees the job as the caller.
  const unbundled = watchUnbundled(jobFile, isForCluster, options.environment.clientFiles);
  syncBuiltinESMExports(); // for imports such as `import { env } from 'node:process'`
  return { reportReads, ...unbundled };
}

/**
 * Gives a prepared thread the environment of its next run. The caller has put `process.env` back in
 * its original state.
 */
export function changeEnvironment(watchers: Watchers, options: HostOptions): Watchers {
  const isForCluster = options.isClusterClient === true;
  const reportReads = enterVariables(process, options.environment, isForCluster);
  watchers.resetUnbundled(isForCluster);
  syncBuiltinESMExports();
  return { ...watchers, reportReads };
}
