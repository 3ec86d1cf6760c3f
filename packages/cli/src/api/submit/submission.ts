// One call of `submit()` or `lisping submit`: prepares the job, follows it to its end, and kills it
// when the signal aborts.
import { existsSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describePass, isLispingError, LispingError, type PassRef } from '@lisping/core';
import { CallerWatch, withSettings, type InputArgument, type WithSettings } from '@lisping/driver';
import { submit, type Submission, type SubmitResult } from '@lisping/hadoop-bridge';
import { isS3 } from '@lisping/io';
import { Planner } from '@lisping/runtime';
import { validateSubmit } from '../options/validate.ts';
import type { SubmitOptions } from './options.ts';
import { clusterOptions, localPasses, prepareJob, reportSubmitEvents } from './prepare.ts';

/** How long an abort waits for cleanup if YARN has not received the job yet. */
const CLEANUP_TIMEOUT_MS = 10_000;
/** How long it waits after a kill. The ApplicationMaster writes the job history before it exits. */
const KILL_TIMEOUT_MS = 60_000;
const BEFORE_ACCEPTED = 'before YARN accepted the job';
const CLEANUP_FAILED = 'HDFS is not responding. Hidden files may remain next to the output.';

export class JobSubmission {
  /** The latest application that was sent to YARN. It may be running even if YARN never replied. */
  application: string | null = null;
  /** The command line that resumes this submission, if it has one. */
  resumeCommand: string | undefined;
  readonly #job: string;
  readonly #options: WithSettings<SubmitOptions>;
  readonly #environment: NodeJS.ProcessEnv;
  readonly #planner = new Planner();
  #submission: Submission | null = null;
  /** The latest pass, if it runs on this machine. */
  #clientPass: PassRef | null = null;

  constructor(job: string, options: SubmitOptions, environment: NodeJS.ProcessEnv = process.env) {
    validateSubmit(job, options);
    this.#job = job;
    this.#options = withSettings(options);
    this.#environment = environment;
  }

  /** Whether an application is running, or may be. */
  isRunning(): boolean {
    return this.#submission?.state() === 'running';
  }

  /** Call it before the process exits and leaves the job running. */
  async detach(): Promise<void> {
    await this.#submission?.detach();
    await this.#planner.close();
  }

  /** Call it once. See the public `submit`. `jobOutput` receives what the job file prints. */
  async run(jobOutput: NodeJS.WritableStream = process.stdout): Promise<SubmitResult> {
    const watch = new CallerWatch(this.#options.signal, () => this.#interrupted(BEFORE_ACCEPTED));
    try {
      return await watch.race(this.#submit(watch, jobOutput));
    } catch (error) {
      if (!watch.stopped.aborted) throw error;
      const interruption = await this.#kill();
      throw watch.hasCallbackFailed ? error : interruption;
    } finally {
      watch.close();
      await this.#planner.close();
    }
  }

  async #submit(watch: CallerWatch, jobOutput: NodeJS.WritableStream): Promise<SubmitResult> {
    const options = this.#options;
    const cluster = clusterOptions(options, this.#environment);
    const prepared = await prepareJob(this.#planner, this.#job, { ...options, jobOutput });
    const { file, outline, connect, locator, bundle } = prepared;
    watch.stopped.throwIfAborted();
    const report = watch.guard(reportSubmitEvents(options));
    this.#submission = submit({
      ...cluster,
      environment: this.#environment,
      outline,
      connect,
      local: localPasses(prepared, options),
      resume: options.resume,
      resumeCommand: this.resumeCommand,
      settings: options.settings,
      bundle,
      inputs: pathArguments(options.input),
      output: options.output,
      overwrite: options.overwrite,
      overwritePartitions: options.overwritePartitions,
      overwriteSchema: options.overwriteSchema,
      compress: options.compress,
      fetch: options.fetch ?? null,
      onEvent: (event) => {
        if (event.kind === 'pass') this.#clientPass = event.ranOn === 'client' ? event.pass : null;
        if ('application' in event) this.application = event.application;
        report(event);
      },
    });
    try {
      return await this.#submission.result;
    } catch (error) {
      throw isLispingError(error)
        ? relocate(error, file).with({ where: locator.find(error) })
        : error;
    }
  }

  /** Kills the job and waits for the cleanup. Returns an error that says what became of the job. */
  async #kill(): Promise<LispingError> {
    const submission = this.#submission;
    if (submission === null) return this.#interrupted(BEFORE_ACCEPTED);
    try {
      await submission.kill();
    } catch (error) {
      if (!isLispingError(error)) throw error;
      return this.#killFailed(error.message);
    }
    const timeoutMs = this.application === null ? CLEANUP_TIMEOUT_MS : KILL_TIMEOUT_MS;
    const timeout = sleep(timeoutMs, null, { ref: false });
    const isCleanedUp =
      (await Promise.race([Promise.allSettled([submission.result]), timeout])) !== null;
    switch (submission.state()) {
      case 'running':
        return this.#killFailed('YARN did not confirm the kill');
      case 'succeeded': {
        const { output } = this.#options;
        const hint = isS3(output)
          ? `The complete output is in ${output}.`
          : 'The complete output is in HDFS. Download it with `lisping hdfs get`.';
        const last = this.#clientPass === null ? this.application : null;
        return this.#interrupted(`after ${last ?? 'the job'} had succeeded`, hint);
      }
      case 'pending':
      case 'ended': {
        const remains = this.resumeHint() ?? (isCleanedUp ? undefined : CLEANUP_FAILED);
        if (this.#clientPass !== null)
          return this.#interrupted(`during pass ${describePass(this.#clientPass)}`, remains);
        if (this.application === null) return this.#interrupted(BEFORE_ACCEPTED, remains);
        const hint = remains ?? 'Its partial output was deleted.';
        return this.#interrupted(`and killed ${this.application}`, hint);
      }
    }
  }

  /** Whether Hadoop commits the output, so that the client need not outlive the job. */
  commitsInPlace(): boolean {
    return this.#submission?.commitsInPlace() ?? false;
  }

  /** Says how to resume the run and how to delete its data. Null if it has no data to keep. */
  resumeHint(): string | null {
    return this.#submission?.resumeHint() ?? null;
  }

  #killFailed(reason: string): LispingError {
    const hint = `Kill it with \`yarn application -kill ${this.application}\`.`;
    const hints = [hint, this.resumeHint() ?? []].flat().join('\n');
    return this.#interrupted(`but ${this.application} may still be running: ${reason}`, hints);
  }

  #interrupted(detail: string, hint?: string): LispingError {
    const cause: unknown = this.#options.signal?.reason;
    return new LispingError('LISPING_E_INTERRUPTED', `Interrupted ${detail}`, { hint, cause });
  }
}

/** Rebases an error's source location from the job file's directory onto the working directory. */
function relocate(error: LispingError, jobFile: string): LispingError {
  const { where } = error;
  if (where === undefined) return error;
  const file = relative('', join(dirname(jobFile), where.file));
  if (!existsSync(file)) return error;
  return error.replacing({ where: { ...where, file } });
}

/** Unlike `inputsOf`, this takes only paths, since a cluster cannot read files or rows in memory. */
function pathArguments(input: SubmitOptions['input'] = []): InputArgument[] {
  if (typeof input === 'string') return [input];
  if (Symbol.iterator in input) return [...input];
  return Object.entries(input).flatMap(([name, paths]) =>
    [paths].flat().map((source) => ({ name, source })),
  );
}
