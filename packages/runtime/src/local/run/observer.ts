// What an engine tells the report of a run about its attempts.
import type { Counters, ProgramOutline, Split } from '@lisping/core';
import type { PassPlan } from '@lisping/runtime/driver';
import type { AttemptRequest, TaskResult } from '../task/messages.ts';

interface NodeEvent {
  /** A reading of `performance.now()`. Events may arrive out of order. */
  readonly at: number;
  /** `worker-0` and so on, or the address of a replica. */
  readonly node: string;
}

export interface AttemptStarted extends NodeEvent {
  readonly kind: 'started';
  /** Such as `map-3.0`, or `map-3/1.0` on a cluster. It is unique within the pass. */
  readonly attempt: string;
  readonly id: { readonly kind: 'map' | 'reduce'; readonly task: number; readonly number: number };
  /** Null for a reduce. */
  readonly split: Split | null;
  /** Another attempt of the task was running. */
  readonly isSpeculative?: boolean;
}

export interface AttemptEnded extends NodeEvent {
  readonly kind: 'ended';
  readonly attempt: string;
  /** `superseded` means that it succeeded, but its result was not used. */
  readonly outcome: 'committed' | 'superseded' | 'failed' | 'killed' | 'lost';
  readonly reason?: string;
  readonly counters?: Counters;
  /** The length of each partition's segment for a map, or else that of the part. */
  readonly output?: readonly number[] | number;
  readonly spills?: number;
}

export type AttemptEvent = AttemptStarted | AttemptEnded | (NodeEvent & { readonly kind: 'lost' });

export interface RunObserver {
  /** Called before each pass, with all passes of the program. An exception fails the run. */
  onPass(plan: PassPlan, program: ProgramOutline): void;
  onAttempt(event: AttemptEvent): void;
  /** Called with each message for the user, except those about a retry, which `onAttempt` shows. */
  onNote(text: string): void;
  /** Called if events of the current pass may be missing, with the reason. */
  onGap(reason: string): void;
}

interface TaskObserver {
  readonly retried: (reason: string) => void;
  readonly failed: (error: unknown) => void;
  readonly succeeded: (result: TaskResult) => void;
}

/** Reports the attempts of a task that has just been given to a local worker. */
export function observeTask(
  observer: RunObserver,
  worker: number,
  request: AttemptRequest,
  planned: Split | undefined,
): TaskObserver {
  let number = 0;
  const now = (): NodeEvent & { attempt: string } => ({
    at: performance.now(),
    node: `worker-${worker}`,
    attempt: `${request.kind}-${request.task}.${number}`,
  });
  const split = (request.kind === 'map' ? planned : null) ?? null;
  const start = (): void => {
    const id = { kind: request.kind, task: request.task, number };
    observer.onAttempt({ kind: 'started', ...now(), id, split });
  };
  const fail = (reason: string): void =>
    observer.onAttempt({ kind: 'ended', ...now(), outcome: 'failed', reason });
  start();
  return {
    retried(reason) {
      fail(reason);
      number++;
      start();
    },
    failed: (error) => fail(error instanceof Error ? error.message : String(error)),
    succeeded(result) {
      const { counters } = result;
      const sizes = result.kind === 'mapped' && { output: result.lengths, spills: result.spills };
      const part = result.kind === 'part' && { output: result.part.bytes };
      const outcome = 'committed';
      observer.onAttempt({ kind: 'ended', ...now(), outcome, counters, ...sizes, ...part });
    },
  };
}
