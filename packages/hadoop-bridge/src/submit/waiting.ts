// Tells the user why YARN keeps an application or its tasks waiting. A full queue is normal, so the
// wait has no time limit.
//
// YARN's diagnostics of a waiting application consist of a time, a reason and details:
//
//   [Sun Jan 03 15:25:52 +0000 2027] Application is added to the scheduler and is not yet
//   activated. Queue's AM resource limit exceeded.  Details : AM Partition = <DEFAULT_PARTITION>;
//   AM Resource Request = <memory:1920, vCores:1>; …
//
// The time and the details change all the time on a busy cluster, so only a new reason is reported.
import { setTimeout as sleep } from 'node:timers/promises';
import { shellCommand } from '@lisping/core';
import { nullOnLispingError } from '@lisping/storage/io';
import type { Application, ResourceManager } from '../yarn/resource-manager.ts';
import type { Container } from './memory.ts';

/** How long an application may wait before the user is told why. */
const QUIET_MS = 60_000;
/** How often to ask for the status of an application that the `hadoop` command follows. */
const POLL_MS = 5_000;

/** The progress, in percent, that a MapReduce job has once all its tasks have finished. */
const COMMIT_PROGRESS = 95;

const ADVICE =
  'Lisping keeps waiting. To check the nodes and the queue, run `lisping doctor --no-trial`.';

const TIME = /^\[[^\]]*\]/;
/**
 * The CapacityScheduler's details: its remarks on the node that it has tried last, and the queue's
 * usage.
 */
const DETAILS =
  /(Skipping assigning to Node|Skipped scheduling for this Node|Last Node|Details :).*/;
const FIGURE = /\d+(\.\d+)?/g;

/** One wait of an application in its queue, which starts when this object is created. */
export class QueueWait {
  readonly #application: string;
  readonly #onNote: (text: string) => void;
  readonly #startedAt = performance.now();
  /** The reason in the latest note, or null before the first note. */
  #reported: string | null = null;

  constructor(application: string, onNote: (text: string) => void) {
    this.#application = application;
    this.#onNote = onNote;
  }

  /** Takes the latest diagnostics, which are empty if YARN has none or cannot be asked. */
  update(diagnostics: string): void {
    if (!this.isLong()) return;
    const text = diagnostics.replaceAll(/\s+/g, ' ').trim();
    const reason = text.replace(TIME, '').replace(DETAILS, '').replaceAll(FIGURE, '').trim();
    const isFirst = this.#reported === null;
    if (!isFirst && (text === '' || reason === this.#reported)) return;
    this.#reported = reason;
    const explanation =
      text === ''
        ? `Lisping got no reason from YARN, but ${shellCommand`yarn application -status ${this.#application}`} may show one.`
        : `YARN says: ${text}`;
    this.#onNote(`${this.#application} is still waiting to start. ${explanation}`);
    if (isFirst) this.#onNote(ADVICE);
  }

  /** Returns true once the application has waited long enough for a note. */
  isLong(): boolean {
    return performance.now() - this.#startedAt >= QUIET_MS;
  }
}

/**
 * The wait of a running application for the container of a task. YARN has no diagnostics for that
 * wait, which never ends if the application master leaves too little room.
 */
export class TaskWait {
  readonly #application: string;
  readonly #tasks: readonly Container[];
  readonly #onNote: (text: string) => void;
  /** Null unless the application is waiting. */
  #startedAt: number | null = null;
  #isReported = false;

  constructor(application: string, tasks: readonly Container[], onNote: (text: string) => void) {
    this.#application = application;
    this.#tasks = tasks;
    this.#onNote = onNote;
  }

  /** Takes the application's latest status. */
  update({ state, runningContainers, allocatedMB, progress = 0 }: Application): void {
    const needsTasks = state === 'RUNNING' && Math.round(progress) < COMMIT_PROGRESS;
    if (!needsTasks || runningContainers !== 1) {
      this.#startedAt = null;
      return;
    }
    this.#startedAt ??= performance.now();
    if (this.#isReported || performance.now() - this.#startedAt < QUIET_MS) return;
    this.#isReported = true;
    const requests = this.#tasks.map(({ property, sizeMb }) => `${sizeMb} MB (${property})`);
    const sentences = [
      `${this.#application} has had no container for a task for a minute.`,
      allocatedMB !== undefined &&
        `Its application master holds ${allocatedMB} MB (yarn.app.mapreduce.am.resource.mb).`,
      requests.length > 0 && `Its tasks request ${requests.join(' and ')}.`,
      'Either other jobs are using the memory, or the nodes or the queue have no room for a task beside the master.',
    ];
    this.#onNote(sentences.filter(Boolean).join(' '));
    this.#onNote(ADVICE);
  }
}

interface CommandWaitOptions {
  readonly tasks: readonly Container[];
  readonly onNote: (text: string) => void;
  /** Returns true once the command has printed the job's progress. */
  readonly hasStarted: () => boolean;
  readonly stop: AbortSignal;
}

/**
 * Explains the waits of an application that the `hadoop` command has submitted, until `stop` is
 * aborted. The command prints neither diagnostics nor containers, so they come from the REST API,
 * which a site may block. `resourceManager` is null if its address is unknown.
 */
export async function explainCommandWait(
  application: string,
  resourceManager: Pick<ResourceManager, 'application'> | null,
  { tasks, onNote, hasStarted, stop }: CommandWaitOptions,
): Promise<void> {
  const queueWait = new QueueWait(application, onNote);
  const taskWait = new TaskWait(application, tasks, onNote);
  while (!stop.aborted) {
    await sleep(POLL_MS, undefined, { signal: stop }).catch(() => undefined); // aborted
    if (stop.aborted || !(hasStarted() || queueWait.isLong())) continue;
    // If the request fails, the command follows the job without the REST API.
    const request = resourceManager?.application(application);
    const found = request && (await nullOnLispingError(request));
    if (stop.aborted || (!found && hasStarted())) return;
    if (found) taskWait.update(found);
    const isQueued = !hasStarted() && (!found || found.state === 'ACCEPTED');
    if (isQueued) queueWait.update(found?.diagnostics ?? '');
  }
}
