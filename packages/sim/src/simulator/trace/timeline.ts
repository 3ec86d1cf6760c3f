/**
 * Summarizes a schedule in about a dozen readable lines. Out of thousands of events it keeps the
 * faults, the job's outcome, and the events that involve a task or replica named in a violation.
 */
import type {
  AttemptId,
  Epoch,
  JobCompleted,
  JobId,
  JournalEntry,
  Message,
  Microseconds,
  NodeId,
  StoreOperation,
  StoreStatus,
} from '@lisping/core/protocol';
import { nodeName } from '../cluster/nodes.ts';
import { faultEndText, faultText } from '../cluster/faults/describe.ts';
import { faultLocation } from '../faults/describe.ts';
import type { Fault } from '../cluster/faults/fault.ts';
import type { Execution } from '../cluster/observer.ts';
import { omittedLines, type TimelineLine } from '../kernel/timeline.ts';
import type { Fate } from '../kernel/observer.ts';
import type { Observer } from '../cluster/protocol.ts';

/** The part of a check's result that the timeline uses. */
interface CheckResult {
  readonly name?: string;
  readonly ok: boolean;
  readonly title: string;
  readonly detail?: string;
  readonly at?: Microseconds;
}

/** A candidate line. */
interface Entry {
  readonly at: Microseconds;
  readonly node: string;
  readonly text: string;
  /** Such as `map-3` or `replica-7`. An entry without a subject is always relevant. */
  readonly subject: string | null;
  /** Entries with the highest verbosity are dropped first when the timeline is too long. */
  readonly verbosity: number;
  /** Marks a likely cause of the failure, which survives when the middle is cut out. */
  readonly isCause?: boolean;
  /** Marks the commit of a map's output that is not from its first attempt. */
  readonly isRetriedMap?: boolean;
}

const MAX_LINES = 12;
/** The most causes that are kept from the middle of a timeline that is too long. */
const MAX_CAUSES = 3;
// Verbosity levels. Faults, failures and job outcomes have level 0.
const DECISION = 1;
const REQUEST = 2;
const EXECUTION = 3;

/** Collects entries during a run. Call {@link lines} afterward. */
export class Timeline implements Observer {
  private readonly entries: Entry[] = [];
  private sawFault = false;
  /** The first successful execution of each map, by job and task. */
  private readonly firstOutputs = new Map<string, Pick<Execution, 'attempt' | 'checksums'>>();
  /** The error message that the client received, if any. */
  private jobError = '';
  private readonly hasSeveralJobs: boolean;

  constructor(jobs = 1) {
    this.hasSeveralJobs = jobs > 1;
  }

  private add(
    at: Microseconds,
    node: string,
    text: string,
    subject: string | null = null,
    verbosity = 0,
  ): void {
    this.entries.push({ at, node, text, subject, verbosity });
  }

  // ------------------------------------------------------------------ faults and restarts

  faultApplied(now: Microseconds, fault: Fault): void {
    this.sawFault = true;
    this.add(now, faultLocation(fault), faultText(fault));
  }

  faultEnded(now: Microseconds, fault: Fault): void {
    const text = faultEndText(fault);
    if (text !== null) this.add(now, faultLocation(fault), text);
  }

  healed(now: Microseconds): void {
    if (this.sawFault) this.add(now, 'cluster', 'fault injection ends');
  }

  processStarted(now: Microseconds, node: NodeId, incarnation: number): void {
    if (incarnation > 1) this.add(now, nodeName(node), 'restarts');
  }

  processStopped(now: Microseconds, node: NodeId, reason: 'crashed' | 'exited'): void {
    if (reason === 'exited') this.add(now, nodeName(node), 'steps down');
  }

  // ------------------------------------------------------------------ attempts

  sent(now: Microseconds, from: NodeId, to: NodeId, message: Message, fate: Fate): void {
    if (message.kind === 'assign' && fate !== 'duplicate') {
      const { attempt } = message;
      const lost = fate === 'in-flight' ? '' : ' (message lost)';
      const text = `assigns ${this.describeAttempt(attempt)} to ${nodeName(to)}${lost}`;
      this.add(now, nodeName(from), text, taskName(attempt), REQUEST);
    }
  }

  executed(now: Microseconds, node: NodeId, { attempt, error, checksums }: Execution): void {
    const name = nodeName(node);
    if (error !== null) {
      return this.add(now, name, `${this.describeAttempt(attempt)} fails: ${error.message}`);
    }
    const task = taskName(attempt);
    const first = this.conflictingAttempt(attempt, checksums);
    if (first === null) return this.add(now, name, this.describeFinish(attempt), task, EXECUTION);
    const difference = `whose output differs from ${this.describeAttempt(first)}`;
    const text = `${this.describeFinish(attempt)}, ${difference}`;
    this.entries.push({
      at: now,
      node: name,
      text,
      subject: task,
      verbosity: DECISION,
      isCause: true,
    });
  }

  /** Returns the map's first attempt if its output differs from this one's. */
  private conflictingAttempt(
    attempt: AttemptId,
    checksums: Execution['checksums'],
  ): AttemptId | null {
    if (attempt.kind !== 'map') return null;
    const name = `${attempt.job}/${attempt.task}`;
    const first = this.firstOutputs.get(name);
    if (first === undefined) this.firstOutputs.set(name, { attempt, checksums });
    const isEqual = first?.checksums.every((checksum, part) => checksum === checksums[part]);
    return isEqual === false && first !== undefined ? first.attempt : null;
  }

  storeApplied(
    now: Microseconds,
    issuer: NodeId,
    operation: StoreOperation,
    status: StoreStatus,
  ): void {
    const { kind } = operation;
    const suffix = status === 'ok' ? '' : ` (store responds: ${status})`;
    const name = nodeName(issuer);
    if (kind === 'upload') {
      const { attempt } = operation;
      // An upload implies that the attempt finished, so it replaces that entry.
      const finish = this.describeFinish(attempt);
      const index = this.entries.findLastIndex(
        ({ node, text }) => node === name && text === finish,
      );
      if (index >= 0) this.entries.splice(index, 1);
      this.add(
        now,
        name,
        `uploads ${this.describeAttempt(attempt)}${suffix}`,
        taskName(attempt),
        REQUEST,
      );
    } else if (kind === 'publish') {
      const { attempt } = operation;
      this.add(
        now,
        name,
        `publishes ${this.describeAttempt(attempt)}${suffix}`,
        taskName(attempt),
        REQUEST,
      );
    } else if (kind === 'make-success') this.add(now, name, `writes _SUCCESS${suffix}`, 'output');
    else if (kind === 'delete-output') this.add(now, name, `deletes the output${suffix}`, 'output');
  }

  // ------------------------------------------------------------------ decisions

  journalCreated(now: Microseconds, node: NodeId, epoch: Epoch): void {
    if (epoch > 1) this.add(now, nodeName(node), `opens epoch ${epoch}`);
  }

  journalDurable(
    now: Microseconds,
    node: NodeId,
    _epoch: Epoch,
    _first: number,
    entries: readonly JournalEntry[],
  ): void {
    for (const entry of entries) this.addJournalEntry(now, nodeName(node), entry);
  }

  private addJournalEntry(now: Microseconds, node: string, entry: JournalEntry): void {
    switch (entry.kind) {
      case 'replica-lost': {
        const replica = nodeName(entry.replica);
        return this.add(now, node, `declares ${replica} lost`, replica, DECISION);
      }
      case 'map-committed':
      case 'part-committed': {
        const version =
          'version' in entry && entry.version > 1 ? ` as output version ${entry.version}` : '';
        const text = `commits ${this.describeAttempt(entry.attempt)}${version}`;
        const subject = taskName(entry.attempt);
        const isRetriedMap = entry.kind === 'map-committed' && entry.attempt.number > 0;
        this.entries.push({ at: now, node, text, subject, verbosity: DECISION, isRetriedMap });
        return;
      }
      case 'attempt-failed':
      case 'process-lost': {
        const text = `records that ${this.describeAttempt(entry.attempt)} failed`;
        return this.add(now, node, text, taskName(entry.attempt), DECISION);
      }
      case 'job-outcome':
        return this.add(now, node, `marks ${this.describeJob(entry.job)} as ${entry.outcome}`);
      case 'job-ended':
        return this.add(now, node, `records that ${this.describeEnd(entry.job, entry.status)}`);
      case 'job-rejected':
        return this.add(now, node, `rejects ${this.describeJob(entry.job)}: ${entry.status}`);
      case 'checkpoint':
      case 'job-cleaned':
      case 'replica-joined':
      case 'job-submitted':
        return;
    }
  }

  jobCompleted(now: Microseconds, node: NodeId, { job, status, error }: JobCompleted): void {
    if (error !== null) this.jobError = error.message;
    this.add(now, nodeName(node), `reports that ${this.describeEnd(job, status)}`);
  }

  // ------------------------------------------------------------------ formatting

  private describeAttempt(attempt: AttemptId): string {
    const text = formatAttempt(taskName(attempt), attempt.epoch, attempt.number);
    return this.hasSeveralJobs ? `${text} of ${attempt.job}` : text;
  }

  private describeFinish(attempt: AttemptId): string {
    return `finishes ${this.describeAttempt(attempt)}`;
  }

  private describeJob(job: JobId): string {
    return this.hasSeveralJobs ? `job ${job}` : 'the job';
  }

  private describeEnd(job: JobId, status: JobCompleted['status']): string {
    return `${this.describeJob(job)} ${status === 'cancelled' ? 'was canceled' : status}`;
  }

  /**
   * Returns the lines that are relevant to the failed checks, and a line for each such check. A
   * `short` timeline fits a terminal, and may have a gap in the middle. A `whole` one has no gap.
   */
  lines(checks: readonly CheckResult[], length: 'short' | 'whole' = 'short'): TimelineLine[] {
    const failed = checks.filter(({ ok }) => !ok);
    const details = failed.map(({ detail }) => detail ?? '');
    const subjects = subjectsIn([...details, this.jobError].join(' ').toLowerCase());
    // A part differs because of its reduce or of a map, and only a map that was retried can differ
    // from the reference run.
    const hasWrongOutput = failed.some(({ name }) => name === 'output-equals-oracle');
    const suspects = new Set(
      hasWrongOutput ? this.entries.filter((each) => each.isRetriedMap) : [],
    );
    for (const { subject } of suspects) if (subject !== null) subjects.add(subject);
    const relevant = this.entries
      .filter(({ subject }) => subject === null || subjects.has(subject))
      .map((entry) => (suspects.has(entry) ? { ...entry, isCause: true } : entry));
    const violations: TimelineLine[] = failed.map(({ title, detail, at }) => ({
      at: at ?? this.entries.at(-1)?.at ?? 0,
      node: 'checker',
      text: detail === undefined ? title : `${title}: ${expandAttemptNames(detail)}`,
      isViolation: true,
      title,
    }));
    const kept = dropVerbose(relevant);
    const shown = length === 'short' ? cutMiddle(kept) : kept;
    return [...mergeSimultaneous(shown), ...violations].sort(
      (a, b) => a.at - b.at || Number(a.isViolation) - Number(b.isViolation),
    );
  }
}

/** Finds the tasks and replicas that the lowercase description of a failure mentions. */
function subjectsIn(detail: string): Set<string> {
  const subjects = new Set<string>();
  for (const [name] of detail.matchAll(/\b(?:map|reduce|replica)-\d+/g)) subjects.add(name);
  for (const [, kind, task] of detail.matchAll(/\b(map|reduce) (?:task )?(\d+)/g)) {
    subjects.add(`${kind}-${task}`);
  }
  for (const [, part] of detail.matchAll(/\bpart (\d+)/g)) subjects.add(`reduce-${part}`);
  if (/_success|parts|output/.test(detail)) subjects.add('output');
  return subjects;
}

/** Drops the most verbose entries of a timeline that is too long. */
function dropVerbose(entries: readonly Entry[]): readonly Entry[] {
  let kept = entries;
  for (const level of [EXECUTION, REQUEST]) {
    if (kept.length <= MAX_LINES) return kept;
    const rest = kept.filter(({ verbosity }) => verbosity < level);
    // Keep this level if too little would remain without it.
    if (rest.length >= MAX_LINES / 2) kept = rest;
  }
  return kept;
}

/** Replaces the middle of a timeline that is too long by a gap marker. */
function cutMiddle(entries: readonly Entry[]): readonly Entry[] {
  if (entries.length <= MAX_LINES) return entries;
  const tail = (2 * MAX_LINES) / 3 - 1;
  const head = MAX_LINES / 3;
  const middle = entries.slice(head, -tail);
  const causes = middle.filter(({ isCause }) => isCause).slice(-MAX_CAUSES);
  const omitted = middle.length - causes.length;
  if (omitted === 0) return entries;
  const gap = { ...omittedLines(entries[head]?.at ?? 0, omitted), subject: null, verbosity: 0 };
  return [...entries.slice(0, head), gap, ...causes, ...entries.slice(-tail)];
}

/** Joins consecutive entries of one node at one time into a single line. */
function mergeSimultaneous(entries: readonly Entry[]): TimelineLine[] {
  const lines: TimelineLine[] = [];
  for (const { at, node, text } of entries) {
    const last = lines.at(-1);
    if (last !== undefined && last.at === at && last.node === node) {
      lines[lines.length - 1] = { ...last, text: `${last.text}, ${text}` };
    } else lines.push({ at, node, text, isViolation: false });
  }
  return lines;
}

function taskName({ kind, task }: AttemptId): string {
  return `${kind}-${task}`;
}

/** Formats `reduce-3 attempt 0`, or `reduce-3 attempt 0 of epoch 2` after the first epoch. */
function formatAttempt(task: string, epoch: number, number: number): string {
  return `${task} attempt ${number}${epoch > 1 ? ` of epoch ${epoch}` : ''}`;
}

/** Rewrites short attempt names, such as `map-0/1.1`, in the timeline's format. */
function expandAttemptNames(text: string): string {
  return text.replaceAll(
    /\b((?:map|reduce)-\d+)\/(\d+)\.(\d+)\b/g,
    (_, task: string, epoch, number) => formatAttempt(task, Number(epoch), Number(number)),
  );
}
