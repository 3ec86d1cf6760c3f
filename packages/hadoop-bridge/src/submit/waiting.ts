// Tells the user why YARN keeps an application waiting. A full queue is normal, so the wait has no
// time limit.
//
// YARN's diagnostics of a waiting application consist of a time, a reason and details:
//
//   [Sun Jan 03 15:25:52 +0000 2027] Application is added to the scheduler and is not yet
//   activated. Queue's AM resource limit exceeded.  Details : AM Partition = <DEFAULT_PARTITION>;
//   AM Resource Request = <memory:1920, vCores:1>; …
//
// The time and the details change all the time on a busy cluster, so only a new reason is reported.
import { setTimeout as sleep } from 'node:timers/promises';
import { isLispingError } from '@lisping/core';
import type { ResourceManager } from '../yarn/resource-manager.ts';

/** How long an application may wait before the user is told why. */
const QUIET_MS = 60_000;
/** How often to ask for the diagnostics of an application that the `hadoop` command follows. */
const POLL_MS = 5_000;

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
        ? `Lisping got no reason from YARN, but \`yarn application -status ${this.#application}\` may show one.`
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
 * Explains the wait of an application that the `hadoop` command has submitted, until the
 * application starts or `stop` is aborted. The command does not print the diagnostics, so they come
 * from the REST API, which a site may block. `resourceManager` is null if its address is unknown.
 */
export async function explainCommandWait(
  application: string,
  resourceManager: Pick<ResourceManager, 'application'> | null,
  { onNote, stop }: { readonly onNote: (text: string) => void; readonly stop: AbortSignal },
): Promise<void> {
  const wait = new QueueWait(application, onNote);
  while (!stop.aborted) {
    await sleep(POLL_MS, undefined, { signal: stop }).catch(() => undefined); // aborted
    if (stop.aborted || !wait.isLong()) continue;
    const found = await resourceManager?.application(application).catch((error: unknown) => {
      if (isLispingError(error)) return null; // the command follows the job without the REST API
      throw error;
    });
    if (stop.aborted || (found && found.state !== 'ACCEPTED')) return;
    wait.update(found?.diagnostics ?? '');
  }
}
