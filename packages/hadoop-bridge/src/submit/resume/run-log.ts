// The log of one command of `lisping submit`, from which a repetition of the command continues its
// run.
//
// The log is a directory in HDFS with a file for each entry, which is created exclusively and
// atomically. The client that has appended the last entry owns the run. So a client takes over by
// appending an entry. This fences the previous client, whose next append fails. For example, if the
// client A dies during the second of two passes:
//
//   A: started, submitted, finished, submitted     B: taken over, finished, committing, committed
//
// If the run cannot be continued, its new owner starts another one in the same log, with a further
// `started`.
//
// A scheduler repeats one command until it succeeds, and the earlier client may have died at any
// point, or may still be running on another machine. The log is named by a digest of the command
// (`identity.ts`), so a second client with the same command displaces even a living one. Another
// user, or another build of Lisping, has another log.
//
// The log is deleted last. If a client dies after that, but before it exits, the repeated command
// is a new run. No protocol can close that gap without an id from the scheduler. With `--via cli`,
// a client that dies while it submits can leave an application that the log lacks, whose output is
// never used.
import { randomBytes } from 'node:crypto';
import { assert, compareStrings, LispingError, withoutAllowances } from '@lisping/core';
import type { CommitResult, PassPlan } from '@lisping/runtime/driver';
import type { EvaluationConditions } from '@lisping/runtime/host';
import {
  childOf,
  contentOf,
  inParallel,
  nullOnLispingError,
  readRecord,
  type CommitRecord,
  type FileRef,
  type FileSystem,
} from '@lisping/storage/io';
import type { PassOutcome } from '../pass-runner.ts';
import type { SubmitSummary } from '../result.ts';
import { digestOf, type InputIdentity } from './identity.ts';
import { checkEntry, corruptLogError, LOG_FORMAT } from './log-format.ts';

const CONCURRENCY = 8;
const FIRST_ENTRY = 'first';

export interface RunStart {
  readonly runId: string;
  /** See `CommitTracker`. */
  readonly earlierRunIds: readonly string[];
  readonly inputs: InputIdentity;
  /**
   * The locations of the output's directories. There are several if each member of `outputs()` is a
   * table.
   */
  readonly roots: readonly string[];
  /** Whether an input of the run is the table that it loads. */
  readonly readsOutput: boolean;
  /** The HDFS location next to which, or else in which, the run has its workspace. */
  readonly near: string;
  /**
   * The task memory of the first client's engine. A resumed run reuses it, so that the driver
   * chooses the same joins.
   */
  readonly taskMemoryBytes: number;
  /**
   * The time and the random seed with which the first client evaluated the program, if the program
   * has used either.
   */
  readonly loading?: EvaluationConditions | undefined;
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
   * True if the pass tried to divide a CSV file at arbitrary offsets, and failed. Its target is
   * deleted, and the driver repeats it after a scan of the file.
   */
  readonly isDiscarded?: true;
}

/** A file of the output, before the commit. */
export interface PlannedPart {
  /** The path within the output. */
  readonly name: string;
  /** Where the commit puts the file. */
  readonly location: string;
  /** The version of the staged file, if that is in HDFS, where a rename keeps it. */
  readonly version?: string | undefined;
}

/**
 * What a client logs before it commits, so that another client can find the outcome, and report the
 * run.
 */
export interface PlannedCommit {
  readonly record: CommitRecord;
  readonly summary: SubmitSummary;
  readonly parts: readonly PlannedPart[];
}

/** What a commit has done to the output. */
export type CommitOutcome = Omit<CommitResult<never>, 'parts'>;

/**
 * - `running`: the run can be resumed.
 * - `committing`: the commit has begun to move the staged files, and may or may not have taken
 *   effect.
 * - `committed`: only the report and the cleanup remain.
 * - `discarded`: the run's files are being deleted.
 */
export type RunState = 'running' | 'committing' | 'committed' | 'discarded';

/** An event in the log. `plan` is the digest of a pass's plan. */
type Event =
  | ({ readonly kind: 'started' } & RunStart)
  | { readonly kind: 'taken over' }
  | ({ readonly kind: 'submitted'; readonly plan: string } & SubmittedStep)
  | { readonly kind: 'failed' }
  | ({ readonly kind: 'finished'; readonly plan: string } & FinishedStep)
  | ({ readonly kind: 'committing' } & PlannedCommit)
  | { readonly kind: 'committed'; readonly outcome: CommitOutcome }
  | { readonly kind: 'discarded' }
  /** Stands for an entry that is cut short. Its client has not acted on it. */
  | { readonly kind: 'torn' };

type Entry = Event & { readonly client: string };
type EntryOf<Kind> = Extract<Entry, { readonly kind: Kind }>;

export class RunLog {
  readonly directory: string;
  /** The random id of this client. */
  readonly client: string;
  readonly #files: FileSystem;
  readonly #entries: [Entry, ...Entry[]];
  /**
   * The latest append. Each append is chained to the previous one, so they run in order, and stop
   * after a failure.
   */
  #appended: Promise<void> = Promise.resolve();

  /** @throws `LISPING_E_OUTPUT_TAKEN` if another client has created the log first. */
  static async create(files: FileSystem, directory: string, start: RunStart): Promise<RunLog> {
    const first = { kind: 'started', client: newClientId(), ...start } as const;
    const log = new RunLog(files, directory, first, first.client);
    if (!(await log.#write(0, first))) throw displacedError();
    return log;
  }

  /**
   * Reads the log of an earlier client, or returns null if `directory` has none. Call `takeOver`
   * before any change.
   *
   * @throws `LISPING_E_LATER_FORMAT`, or `LISPING_E_JOURNAL` if the log is corrupt.
   */
  static async read(files: FileSystem, directory: string): Promise<RunLog | null> {
    const first = await readEntry(files, childOf(directory, FIRST_ENTRY));
    if (first === null) return null;
    if (first.kind !== 'started') throw corruptLogError(childOf(directory, FIRST_ENTRY));
    const log = new RunLog(files, directory, first, newClientId());
    await log.#readNewEntries();
    return log;
  }

  private constructor(files: FileSystem, directory: string, first: Entry, client: string) {
    this.directory = directory;
    this.client = client;
    this.#files = files;
    this.#entries = [first];
  }

  /** The start of the current run. */
  get start(): RunStart {
    const [start] = this.#ofKind('started');
    assert(start !== undefined, 'the first entry starts a run');
    return start;
  }

  get state(): RunState {
    const states = ['committed', 'committing', 'discarded'] as const;
    return states.find((kind) => this.#ofKind(kind).length > 0) ?? 'running';
  }

  /**
   * True once a client has begun to delete the run's files, including the receipt of its commit.
   */
  get isDiscarded(): boolean {
    return this.#ofKind('discarded').length > 0;
  }

  /** The other clients that have owned the current run, the latest first. */
  get earlierClients(): string[] {
    const clients = new Set(this.#current().map(({ client }) => client));
    clients.delete(this.client);
    return [...clients].reverse();
  }

  /** The applications that the current run has submitted. */
  get applications(): string[] {
    return this.#ofKind('submitted').map(({ application }) => application);
  }

  get finishedCount(): number {
    return this.#ofKind('finished').length;
  }

  /**
   * The latest submitted application, unless it has finished or failed. The application may be
   * running.
   */
  get pending(): EntryOf<'submitted'> | undefined {
    const last = this.#current().findLast(({ kind }) =>
      ['submitted', 'finished', 'failed'].includes(kind),
    );
    return last?.kind === 'submitted' ? last : undefined;
  }

  /** The latest commit that the current run, or one of its `earlierRunIds`, has begun. */
  get plannedCommit(): PlannedCommit | undefined {
    const entries = this.start.earlierRunIds.length > 0 ? this.#entries : this.#current();
    return entries.findLast((entry) => entry.kind === 'committing');
  }

  /** Present in the state `committed`. */
  get outcome(): CommitOutcome | undefined {
    return this.#ofKind('committed')[0]?.outcome;
  }

  /**
   * Returns the logged result of the step `plan.step`, or undefined if that step has not finished.
   *
   * @throws `LISPING_E_INPUT_CHANGED` if the step has run with another plan.
   */
  finished(plan: PassPlan): FinishedStep | undefined {
    return assertSamePlan(this.#ofKind('finished')[plan.step], plan);
  }

  /**
   * Returns the pending application, if any. `plan` must be the plan of the first step that has not
   * finished.
   *
   * @throws `LISPING_E_INPUT_CHANGED` if the application was submitted with another plan.
   */
  submitted(plan: PassPlan): SubmittedStep | undefined {
    return assertSamePlan(this.pending, plan);
  }

  /**
   * Makes this client the owner of the run, and fences the previous client.
   *
   * @throws `LISPING_E_OUTPUT_TAKEN` if another client has moved the run to another state since the
   * log was read.
   */
  async takeOver(): Promise<void> {
    if (this.#entries.at(-1)?.client === this.client) return await this.assertOwned();
    const { state, start } = this;
    await this.#readNewEntries();
    if (this.state !== state || this.start !== start) throw displacedError();
    await this.#append({ kind: 'taken over' });
  }

  /** Starts a new run in place of the current one. */
  recordStarted(start: RunStart): Promise<void> {
    return this.#append({ kind: 'started', ...start });
  }

  recordSubmitted(plan: PassPlan, step: SubmittedStep): Promise<void> {
    return this.#append({ kind: 'submitted', plan: digestOfPlan(plan), ...step });
  }

  /**
   * Records that the pending application has ended without a usable result, and that its files will
   * be deleted.
   */
  recordFailed(): Promise<void> {
    return this.#append({ kind: 'failed' });
  }

  recordFinished(plan: PassPlan, step: FinishedStep): Promise<void> {
    return this.#append({ kind: 'finished', plan: digestOfPlan(plan), ...step });
  }

  recordCommitting(commit: PlannedCommit): Promise<void> {
    return this.#append({ kind: 'committing', ...commit });
  }

  recordCommitted(outcome: CommitOutcome): Promise<void> {
    return this.#append({ kind: 'committed', outcome });
  }

  recordDiscarded(): Promise<void> {
    return this.#append({ kind: 'discarded' });
  }

  /** Writes a file beside the entries, whose time shows that the client is alive. */
  async writeHeartbeat(): Promise<void> {
    await this.assertOwned();
    await this.#files.create(childOf(this.directory, 'heartbeat'), contentOf(''));
  }

  /** Deletes the log, after which the same command is a new run. */
  async delete(): Promise<void> {
    await this.assertOwned();
    await this.#files.delete(this.directory);
  }

  /**
   * @throws `LISPING_E_OUTPUT_TAKEN` if another client has taken over the run, or has deleted the
   * log.
   */
  async assertOwned(): Promise<void> {
    if (!(await this.#isOwned())) throw displacedError();
  }

  /**
   * Returns true if this client is known to have lost the run, and false also if the log cannot be
   * read.
   */
  async isDisplaced(): Promise<boolean> {
    return (await nullOnLispingError(this.#isOwned())) === false;
  }

  async #isOwned(): Promise<boolean> {
    // An append that has failed may have taken effect, so the next entry may be this client's.
    for (let index = this.#entries.length; ; index++) {
      const next = await this.#read(index);
      if (next === null) return await this.#exists();
      if (next.client !== this.client) return false;
    }
  }

  /**
   * @throws `LISPING_E_OUTPUT_TAKEN` if another client has taken over the run, or has deleted the
   * log.
   */
  #append(event: Event): Promise<void> {
    const entry = { ...event, client: this.client };
    this.#appended = this.#appended.then(async () => {
      // A write also succeeds if the log has just been deleted, so only the second check is
      // conclusive. The first one avoids creating the directory again.
      const isAppended =
        (await this.#exists()) &&
        (await this.#write(this.#entries.length, entry)) &&
        (await this.#exists());
      if (!isAppended) throw displacedError();
      this.#entries.push(entry);
    });
    return this.#appended;
  }

  /** Returns false if the log has been deleted, even if its directory now holds a new log. */
  async #exists(): Promise<boolean> {
    return (await this.#read(0))?.client === this.#entries[0].client;
  }

  /** Creates the entry `index`. Returns false if another client has created that entry first. */
  async #write(index: number, entry: Entry): Promise<boolean> {
    const location = childOf(this.directory, this.#nameOf(index));
    const record = JSON.stringify({ format: LOG_FORMAT, ...entry });
    if (await this.#files.createExclusive(location, Buffer.from(record))) return true;
    // After a lost response, `createExclusive` may wrongly return false, so check who wrote the
    // entry.
    return (await this.#read(index))?.client === this.client;
  }

  async #readNewEntries(): Promise<void> {
    const names = new Set((await this.#files.list(this.directory))?.map(({ name }) => name));
    const indexes: number[] = [];
    for (let index = this.#entries.length; names.has(this.#nameOf(index)); index++)
      indexes.push(index);
    for (const entry of await inParallel(CONCURRENCY, indexes, (index) => this.#read(index))) {
      if (entry === null) return; // the log has been deleted, which the next append reports
      // A torn entry is its client's last. If that client has gone on, the entry was damaged later.
      const last = this.#entries.length - 1;
      if (this.#entries[last]?.kind === 'torn' && entry.kind !== 'taken over')
        throw corruptLogError(childOf(this.directory, this.#nameOf(last)));
      this.#entries.push(entry);
    }
  }

  #read(index: number): Promise<Entry | null> {
    return readEntry(this.#files, childOf(this.directory, this.#nameOf(index)));
  }

  /**
   * Later entries are named after the first client, so that a delayed write to a deleted log is not
   * part of a new one.
   */
  #nameOf(index: number): string {
    return index === 0 ? FIRST_ENTRY : `${this.#entries[0].client}-${index}`;
  }

  /** Returns the entries of the current run. */
  #current(): Entry[] {
    return this.#entries.slice(this.#entries.findLastIndex(({ kind }) => kind === 'started'));
  }

  #ofKind<Kind extends Entry['kind']>(kind: Kind): EntryOf<Kind>[] {
    return this.#current().filter((entry): entry is EntryOf<Kind> => entry.kind === kind);
  }
}

/** Returns the error of a client that has lost its run to another client. */
export function displacedError(): LispingError {
  const message = 'Another client with the same command has taken over this run';
  return new LispingError('LISPING_E_OUTPUT_TAKEN', message, {
    hint: 'This client has stopped. The other one completes the run, and reports its result. Repeat the command only if that one fails.',
  });
}

function newClientId(): string {
  return randomBytes(6).toString('hex');
}

async function readEntry(files: FileSystem, location: string): Promise<Entry | null> {
  const record = await readRecord(files, location);
  if (record === null) return null;
  if (Object.keys(record).length === 0) return { kind: 'torn', client: 'unknown' };
  checkEntry(location, record);
  const { format: _, ...entry } = record;
  return entry as Entry;
}

/**
 * Side files count only by name. The run's identity has the user's, and the others are the output
 * of logged passes.
 */
function digestOfPlan({ index, files, splits, reduces, parameters, sideFiles }: PassPlan): string {
  const sorted = Object.keys(withoutAllowances(parameters)).sort(compareStrings);
  const values = sorted.map((name) => [name, parameters[name]]);
  return digestOf([
    index,
    files,
    splits,
    reduces,
    values,
    Object.keys(sideFiles).sort(compareStrings),
  ]);
}

/**
 * Returns `step`, and throws if it was logged with a different plan. The run's identity does not
 * detect a program that builds different passes each time it is evaluated.
 */
function assertSamePlan<Step extends { readonly plan: string }>(
  step: Step | undefined,
  plan: PassPlan,
): Step | undefined {
  if (step === undefined || step.plan === digestOfPlan(plan)) return step;
  const message = `Cannot resume: the tasks of "${plan.name}" differ from those of the earlier run`;
  throw new LispingError('LISPING_E_INPUT_CHANGED', message, {
    hint: 'Repeat the command, which then starts a new run. To be resumed, a program must build the same passes each time.',
  });
}
