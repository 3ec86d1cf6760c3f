/**
 * S10: readers never see a partial part, or `_SUCCESS` without all parts.
 *
 * It also checks the steps of the output commit protocol that this depends on:
 *
 * - An attempt that uploads a part is assigned only after the temporary directory exists.
 * - Job cleanup starts with no other store operation in flight, and only cleanup follows it.
 * - The final status is journaled after cleanup: the temporary files are deleted, and either
 *   `_SUCCESS` exists or the output directory is deleted too.
 */
import {
  attemptName,
  type Effect,
  type JobId,
  type JournalEntry,
  type Message,
  type Microseconds,
  type NodeId,
  type StoreOperation,
  type StoreStatus,
} from '@lisping/core/protocol';
import { nodeName } from '../../cluster/nodes.ts';
import type { Interest } from '../../cluster/protocol.ts';
import { BaseChecker } from '../base-checker.ts';
import type { CheckContext } from '../checker.ts';
import type { JournalReader, CommittedLog } from '../support/committed-log.ts';

/** The store operations that finish a job. They run one at a time. */
const CLEANUP: ReadonlySet<StoreOperation['kind']> = new Set([
  'make-success',
  'delete-temporary',
  'delete-output',
]);

/** The store operations that one incarnation of a primary has issued for the job. */
interface IssuedOperations {
  /** The operations in flight. */
  readonly open: Set<Effect>;
  isCleaningUp: boolean;
}

export class AtomicOutputChecker extends BaseChecker implements JournalReader {
  readonly name: string = 'output-is-atomic';
  readonly title: string = 'Readers never see partial output';
  readonly failureTitle: string = 'The output was not committed atomically';
  readonly interest: Interest = { of: 'primaries', messages: ['assign'], effects: ['store'] };
  private readonly journal: CommittedLog;
  private readonly pending = new Map<NodeId, IssuedOperations>();
  private hasTemporaryDirectory = false;
  private hasSuccessMarker = false;
  private isTemporaryDeleted = false;
  private isOutputDeleted = false;

  constructor(context: CheckContext, journal: CommittedLog) {
    super(context);
    this.journal = journal;
    journal.subscribe(this);
  }

  // ------------------------------------------------------------------ requests of the primary

  sent(now: Microseconds, _from: NodeId, _to: NodeId, message: Message): void {
    if (this.hasTemporaryDirectory || message.kind !== 'assign') return;
    const { attempt } = message;
    if (attempt.job !== this.context.job) return;
    if (attempt.kind === 'map' && this.context.reduces > 0) return;
    const name = attemptName(attempt);
    this.violation.report(now, `${name} was assigned before the temporary directory existed`);
  }

  processStarted(_now: Microseconds, node: NodeId): void {
    this.pending.delete(node);
  }

  asked(now: Microseconds, node: NodeId, effect: Effect): void {
    if (effect.kind !== 'store' || jobOf(effect.operation) !== this.context.job) return;
    const asked = this.pending.getOrInsertComputed(node, () => ({
      open: new Set(),
      isCleaningUp: false,
    }));
    this.onOperation(now, node, effect.operation, asked);
    asked.open.add(effect);
  }

  completed(_now: Microseconds, node: NodeId, request: Effect): void {
    this.pending.get(node)?.open.delete(request);
  }

  private onOperation(
    now: Microseconds,
    node: NodeId,
    operation: StoreOperation,
    asked: IssuedOperations,
  ): void {
    const { kind } = operation;
    const [other] = asked.open;
    const issued = `${nodeName(node)} issued ${kind}`;
    if (!CLEANUP.has(kind)) {
      if (asked.isCleaningUp) this.violation.report(now, `${issued} after job cleanup had started`);
      return;
    }
    asked.isCleaningUp = true;
    // The deletions that are repeated after the job has ended may overlap.
    if (this.journal.ended !== null || other?.kind !== 'store') return;
    this.violation.report(now, `${issued} while ${other.operation.kind} was in flight`);
  }

  // ------------------------------------------------------------------ contents of the store

  storeApplied(
    now: Microseconds,
    _issuer: NodeId,
    operation: StoreOperation,
    answer: StoreStatus,
  ): void {
    if (answer !== 'ok') return;
    const { kind } = operation;
    if (kind !== 'upload' && kind !== 'make-temporary' && kind !== 'delete-temporary') {
      this.checkVisibleOutput(now, operation.output);
    }
    if (jobOf(operation) !== this.context.job) return;
    if (kind === 'make-temporary') this.hasTemporaryDirectory = true;
    else if (kind === 'make-success') this.hasSuccessMarker = true;
    else if (kind === 'delete-temporary') this.isTemporaryDeleted = true;
    // The temporary files must go first, or a delayed rename could publish a part again.
    else if (kind === 'delete-output') this.isOutputDeleted ||= this.isTemporaryDeleted;
  }

  /** Checks an output directory as a reader would see it now. */
  private checkVisibleOutput(now: Microseconds, path: string): void {
    const output = this.world?.store.find(path);
    if (output === undefined) return;
    for (const [task, part] of output.parts) {
      if (!part.whole) return this.violation.report(now, `part ${task} is visible but incomplete`);
    }
    const { job, reduces, maps } = this.context;
    const expected = reduces === 0 ? maps : reduces;
    if (!output.success || output.job !== job || output.parts.size === expected) return;
    this.violation.report(now, `_SUCCESS exists with ${output.parts.size} of ${expected} parts`);
  }

  entry(now: Microseconds, entry: JournalEntry): void {
    if (entry.kind !== 'job-ended' || entry.job !== this.context.job) return;
    const has = entry.status === 'succeeded' ? this.hasSuccessMarker : this.isOutputDeleted;
    if (this.isTemporaryDeleted && has) return;
    const step = entry.status === 'succeeded' ? '_SUCCESS was written' : 'its output was deleted';
    const missing = this.isTemporaryDeleted ? step : 'its temporary files were deleted';
    this.violation.report(now, `the job ended as ${entry.status} before ${missing}`);
  }

  /**
   * Checks that a job that did not succeed has left no output directory, which a delayed request
   * could recreate.
   */
  end(now: Microseconds, how: 'converged' | 'stuck' | 'stopped'): void {
    const { faults, job, output } = this.context;
    const ended = this.journal.ended?.entry.status ?? 'succeeded';
    if (how !== 'converged' || ended === 'succeeded') return;
    if (this.world?.store.find(output)?.job !== job) return;
    if (faults.hasPrimaryClockJumpedAhead())
      return this.context.onExcuse('a clock jump leaves an empty directory');
    this.violation.report(now, `the job ended as ${ended}, but its output directory exists`);
  }
}

function jobOf(operation: StoreOperation): JobId {
  return 'job' in operation ? operation.job : operation.attempt.job;
}
