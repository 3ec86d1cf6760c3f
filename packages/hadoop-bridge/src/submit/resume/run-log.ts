// The directory of a run that can be resumed, and the log of its steps (ADR 70):
//
//   log/0, log/1, ...   the entries, each created exclusively and atomically
//   CLIENT/work/        the intermediate output of the passes that one client has started
//   CLIENT/output/      the staged output, under the id of the run's first client
//
// A client that resumes the run appends an entry. This fences the previous client, whose next append fails.
import { randomBytes } from 'node:crypto';
import { compareStrings, isLispingError, LispingError } from '@lisping/core';
import type { PassPlan, TableVersions } from '@lisping/driver';
import type { EvaluationConditions } from '@lisping/host';
import {
  childOf,
  inParallel,
  readRecord,
  splitOrigin,
  type FileRef,
  type FileSystem,
} from '@lisping/io';
import { ignoreFileErrors } from '../output/directory.ts';
import type { PassOutcome } from '../pass-runner.ts';
import { digestOf, type RunIdentity } from './identity.ts';

const CONCURRENCY = 8;

export interface RunStart {
  readonly identity: RunIdentity;
  /**
   * The task memory of the first client's engine. A resumed run reuses it, so that the driver chooses the same
   * joins.
   */
  readonly taskMemoryBytes: number;
  /** The time and the random seed with which the first client evaluated the program, if the program has used either. */
  readonly loading?: EvaluationConditions | undefined;
  /** Names the directory of the run's files, if the output is a Delta Lake or Iceberg table. */
  readonly runId?: string | undefined;
  /** The versions of the tables that the run reads. A resumed run reads them too, even if there are newer ones. */
  readonly tableVersions?: TableVersions | undefined;
}

export interface SubmittedStep {
  readonly application: string;
  readonly target: string;
}

export interface FinishedStep extends PassOutcome {
  readonly target: string;
  /** The intermediate parts of the pass. Empty if the pass has written to the output. */
  readonly parts: readonly FileRef[];
  /**
   * True if the pass tried to divide a CSV file at arbitrary offsets, and failed. Its target is deleted, and the driver
   * repeats it with the file undivided.
   */
  readonly isDiscarded?: true;
}

/** An event in the log of a run. `plan` is the digest of a pass's plan. */
type Event =
  | ({ readonly kind: 'started' } & RunStart)
  | { readonly kind: 'resumed' }
  | ({ readonly kind: 'submitted'; readonly plan: string } & SubmittedStep)
  | { readonly kind: 'abandoned' }
  | ({ readonly kind: 'finished'; readonly plan: string } & FinishedStep)
  | { readonly kind: 'publishing' };

type Entry = Event & { readonly client: string };
type EntryOf<Kind> = Extract<Entry, { readonly kind: Kind }>;

export class RunLog {
  readonly directory: string;
  readonly start: EntryOf<'started'>;
  readonly #files: FileSystem;
  readonly #client: string;
  /** Entry i is the file `log/i`. */
  readonly #entries: Entry[];
  /**
   * The latest append. Each append is chained to the previous one, so they run in order, and stop after a
   * failure.
   */
  #appended: Promise<void> = Promise.resolve();

  /** Creates the log of a new run. Returns null if another client has created the log first. */
  static async create(
    files: FileSystem,
    directory: string,
    start: RunStart,
  ): Promise<RunLog | null> {
    const first = { kind: 'started', client: newClientId(), ...start } as const;
    const log = new RunLog(files, directory, [first], first.client);
    return (await log.#write(0, first)) ? log : null;
  }

  /** Reads an earlier run's log, or returns null if `directory` has none. Call `takeOver` before changing the run. */
  static async read(files: FileSystem, directory: string): Promise<RunLog | null> {
    const listed = (await files.list(childOf(directory, 'log'))) ?? [];
    const count = listed.filter(({ name }) => /^\d+$/.test(name)).length;
    const indexes = Array.from({ length: count }, (_, index) => index);
    const entries = await inParallel(CONCURRENCY, indexes, (index) =>
      readEntry(files, directory, index),
    );
    const [first, ...rest] = entries;
    // A run that succeeds meanwhile deletes its log.
    if (first?.kind !== 'started' || !rest.every((entry) => entry !== null)) return null;
    return new RunLog(files, directory, [first, ...rest], newClientId());
  }

  private constructor(
    files: FileSystem,
    directory: string,
    entries: [EntryOf<'started'>, ...Entry[]],
    client: string,
  ) {
    this.directory = directory;
    this.start = entries[0];
    this.#files = files;
    this.#entries = entries;
    this.#client = client;
  }

  /** The workspace of the output's staging area. */
  get staging(): string {
    return childOf(this.directory, this.start.client);
  }

  /** The location for this client's intermediate output. No application of another client writes to it. */
  get work(): string {
    return childOf(this.directory, `${this.#client}/work`);
  }

  get isResumed(): boolean {
    return this.#client !== this.start.client;
  }

  get finishedCount(): number {
    return this.#ofKind('finished').length;
  }

  /**
   * Whether the commit has begun to move the staged files. The run can then no longer be resumed, since undoing
   * the commit deletes those files.
   */
  get isPublishing(): boolean {
    return this.#ofKind('publishing').length > 0;
  }

  /** The latest submitted application, unless it has finished or was abandoned. The application may be running. */
  get pending(): EntryOf<'submitted'> | undefined {
    const last = this.#entries.findLast(({ kind }) => kind !== 'resumed');
    return last?.kind === 'submitted' ? last : undefined;
  }

  /**
   * Returns the logged result of the step `plan.step`, or undefined if that step has not finished.
   *
   * @throws `LISPING_E_USAGE` if the step has run with another plan.
   */
  finished(plan: PassPlan): FinishedStep | undefined {
    return assertSamePlan(this.#ofKind('finished')[plan.step], plan);
  }

  /**
   * Returns the pending application, if any. `plan` must be the plan of the first step that has not finished.
   *
   * @throws `LISPING_E_USAGE` if the application was submitted with another plan.
   */
  submitted(plan: PassPlan): SubmittedStep | undefined {
    return assertSamePlan(this.pending, plan);
  }

  /** Makes this client the owner of the run, and fences the previous client. */
  takeOver(): Promise<void> {
    return this.#append({ kind: 'resumed' });
  }

  recordSubmitted(plan: PassPlan, step: SubmittedStep): Promise<void> {
    return this.#append({ kind: 'submitted', plan: digestOfPlan(plan), ...step });
  }

  /** Records that the pending application has ended without a usable result, and that its files will be deleted. */
  recordAbandoned(): Promise<void> {
    return this.#append({ kind: 'abandoned' });
  }

  recordFinished(plan: PassPlan, step: FinishedStep): Promise<void> {
    return this.#append({ kind: 'finished', plan: digestOfPlan(plan), ...step });
  }

  recordPublishing(): Promise<void> {
    return this.#append({ kind: 'publishing' });
  }

  /** Deletes the directory of the run, unless another client may own it. It ignores errors of HDFS. */
  async delete(): Promise<void> {
    if ((await this.ownership()) === 'owned')
      await ignoreFileErrors(this.#files.delete(this.directory));
  }

  /**
   * Returns `owned` if this client was the last to append to the log, `lost` if another client has resumed or
   * deleted the run, and `unknown` if the log cannot be read.
   */
  async ownership(): Promise<'owned' | 'lost' | 'unknown'> {
    try {
      const next = await this.#read(this.#entries.length);
      // An append that has failed may have taken effect.
      const isLast = next === null || next.client === this.#client;
      return isLast && (await this.#isIntact()) ? 'owned' : 'lost';
    } catch (error) {
      if (!isLispingError(error)) throw error;
      return 'unknown';
    }
  }

  /** Returns the error to throw when this client has lost ownership of the run. */
  takenError(): LispingError {
    const message = `Another client has resumed or deleted the run in ${splitOrigin(this.directory)[1]}`;
    return new LispingError('LISPING_E_OUTPUT_TAKEN', message, {
      hint: 'This client has stopped, and has left the files of the run to the other one.',
    });
  }

  /** @throws `LISPING_E_OUTPUT_TAKEN` if another client has resumed or deleted the run. */
  #append(event: Event): Promise<void> {
    const entry = { ...event, client: this.#client };
    this.#appended = this.#appended.then(async () => {
      if (!(await this.#isIntact()) || !(await this.#write(this.#entries.length, entry)))
        throw this.takenError();
      this.#entries.push(entry);
    });
    return this.#appended;
  }

  /**
   * Returns true if the last known entry still exists, and is from the same client. The directory may have been
   * deleted, and even created again by a new run.
   */
  async #isIntact(): Promise<boolean> {
    const last = await this.#read(this.#entries.length - 1);
    return last?.client === this.#entries.at(-1)?.client;
  }

  /** Creates the entry `index`. Returns false if another client has created that entry first. */
  async #write(index: number, entry: Entry): Promise<boolean> {
    const bytes = Buffer.from(JSON.stringify(entry));
    if (await this.#files.createExclusive(entryAt(this.directory, index), bytes)) return true;
    // After a lost response, `createExclusive` may wrongly return false, so check who wrote the entry.
    return (await this.#read(index))?.client === this.#client;
  }

  #read(index: number): Promise<Entry | null> {
    return readEntry(this.#files, this.directory, index);
  }

  #ofKind<Kind extends Entry['kind']>(kind: Kind): EntryOf<Kind>[] {
    return this.#entries.filter((entry): entry is EntryOf<Kind> => entry.kind === kind);
  }
}

function newClientId(): string {
  return randomBytes(6).toString('hex');
}

function entryAt(directory: string, index: number): string {
  return childOf(directory, `log/${index}`);
}

async function readEntry(
  files: FileSystem,
  directory: string,
  index: number,
): Promise<Entry | null> {
  return (await readRecord(files, entryAt(directory, index))) as Entry | null; // written by RunLog
}

function digestOfPlan({ index, files, splits, reduces, parameters, sideFiles }: PassPlan): string {
  const sorted = Object.keys(parameters).sort(compareStrings);
  const values = sorted.map((name) => [name, parameters[name]]);
  return digestOf([index, files, splits, reduces, values, sideFiles]);
}

/**
 * Returns `step`, and throws if it was logged with a different plan. The run's identity does not detect
 * reordered inputs, or a program that builds different passes each time it is evaluated.
 */
function assertSamePlan<Step extends { readonly plan: string }>(
  step: Step | undefined,
  plan: PassPlan,
): Step | undefined {
  if (step === undefined || step.plan === digestOfPlan(plan)) return step;
  const message = `Cannot resume: the tasks of "${plan.name}" differ from those of the earlier run`;
  throw new LispingError('LISPING_E_USAGE', message, {
    hint: 'Pass the inputs in the same order. The program must build the same passes each time.',
  });
}
