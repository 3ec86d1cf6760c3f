/** The working directory of one attempt on a replica: its fetched segments and its part. */
import { sameAttempt, type AttemptId } from '@lisping/core/protocol';
import type { StoredMapOutput } from './disk.ts';
import type { PartContent } from '../task-result.ts';

/** The view of an operation that the directory needs in order to cancel it. */
export interface PendingOperation {
  readonly request: { readonly kind: string };
  open: boolean;
}

/** Whether an operation is a task execution that is still running. */
export function isExecuting({ open, request }: PendingOperation): boolean {
  return open && (request.kind === 'run-map' || request.kind === 'run-reduce');
}

export class AttemptDir<Op extends PendingOperation> {
  readonly attempt: AttemptId;
  /** For a reduce, the outputs whose segment has been fetched and verified, indexed by map. */
  private readonly fetched: (StoredMapOutput | undefined)[] = [];
  /** Outputs of further attempts at maps that are already in `fetched`. */
  private others: StoredMapOutput[] = [];
  /** The number of maps in `fetched`. */
  fetchedMaps = 0;
  fetchedBytes = 0;
  /** The finished part, until it is uploaded. */
  part: PartContent | null = null;
  /** The attempt's operations. May include completed ones. */
  operations: Op[] = [];

  constructor(attempt: AttemptId) {
    this.attempt = attempt;
  }

  /** Whether the attempt's user code is running. */
  get executing(): boolean {
    return this.operations.some(isExecuting);
  }

  add(operation: Op): void {
    const { operations } = this;
    // Prune completed operations, so that they do not accumulate during a long shuffle.
    if (operations.length > 16) this.operations = operations.filter((other) => other.open);
    // A map has only one operation, and `push` on an empty array would allocate room for 17.
    if (operations.length === 0) this.operations = [operation];
    else this.operations.push(operation);
  }

  /** Records that a segment of this output, `bytes` long, has been fetched and verified. */
  keep(output: StoredMapOutput, bytes: number): void {
    this.fetchedBytes += bytes;
    const { task } = output.attempt;
    const existing = this.fetched[task];
    if (existing === undefined) {
      this.fetched[task] = output;
      this.fetchedMaps++;
    } else if (existing !== output) this.others.push(output);
  }

  /** Returns the output of the given map attempt, if its segment has been fetched. */
  find(attempt: AttemptId): StoredMapOutput | null {
    const first = this.fetched[attempt.task];
    if (first !== undefined && sameAttempt(first.attempt, attempt)) return first;
    return this.others.find((output) => sameAttempt(output.attempt, attempt)) ?? null;
  }

  /** The map attempts whose segments have been fetched. */
  get segments(): AttemptId[] {
    return [...this.fetched, ...this.others].flatMap((output) =>
      output === undefined ? [] : [output.attempt],
    );
  }

  /** Cancels the attempt's pending operations, so that their results are never delivered. */
  close(): void {
    for (const operation of this.operations) operation.open = false;
    this.operations = [];
  }
}
