/**
 * S12: a replica reports only failures that its host has seen. The primary answers a report by
 * running tasks again, so a false report leaves the output right, and no other checker notices it.
 *
 * This covers fetches, task processes, input, the disk and the output store. It leaves out the
 * outcomes that a replica may decide itself, such as an expired lease, or a failure for too many
 * counters.
 */
import {
  attemptName,
  type AttemptId,
  type Effect,
  type EffectResult,
  type FetchFailure,
  type Message,
  type Microseconds,
  type NodeId,
  type TaskReport,
} from '@lisping/core/protocol';
import type { Interest } from '../../cluster/protocol.ts';
import { BaseChecker } from '../base-checker.ts';

/** For each reported cause of an attempt's end, the result or store status that must precede it. */
const EVIDENCE: ReadonlyMap<string, string> = new Map([
  ['process-lost', 'process-lost'],
  ['unavailable', 'unavailable'],
  ['disk-full', 'disk-full'],
  ['store-full', 'full'],
  ['output-deleted', 'no-parent'],
]);

export class ReportedFailuresChecker extends BaseChecker {
  readonly name: string = 'reported-failures-happened';
  readonly title: string = 'Replicas report only failures that happened';
  readonly failureTitle: string = 'A replica reported a failure that did not happen';
  readonly interest: Interest = {
    of: 'replicas',
    messages: ['fetch-failure', 'report'],
    effects: ['fetch', 'run-map', 'run-reduce', 'store'],
  };
  /**
   * The results that the hosts have returned, except for successful fetches. See {@link resultKey}.
   */
  private readonly seen = new Set<string>();

  completed(_now: Microseconds, _node: NodeId, request: Effect, result: EffectResult): void {
    if (request.kind === 'fetch' && result.kind !== 'disk-full') {
      request.locations.forEach(({ attempt: output }, i) => {
        const status = result.kind === 'fetched' ? result.statuses[i] : result.kind;
        if (status !== 'ok') this.seen.add(resultKey(request.attempt, status ?? 'missing', output));
      });
    } else if (request.kind === 'store' && request.operation.kind === 'upload') {
      const status = result.kind === 'store' ? result.status : result.kind;
      this.seen.add(resultKey(request.operation.attempt, status));
    } else if ('attempt' in request) {
      this.seen.add(resultKey(request.attempt, result.kind));
    }
  }

  sent(now: Microseconds, _from: NodeId, _to: NodeId, message: Message): void {
    if (message.kind === 'fetch-failure') this.checkFetchFailure(now, message);
    else if (message.kind === 'report') this.checkReport(now, message);
  }

  private checkFetchFailure(now: Microseconds, { attempt, outputs, problem }: FetchFailure): void {
    const output = outputs.find((each) => !this.seen.has(resultKey(attempt, problem, each)));
    if (output === undefined) return;
    const claim = `${attemptName(attempt)} reported ${attemptName(output)} as ${problem}`;
    this.violation.report(now, `${claim}, but none of its fetches had that result`);
  }

  private checkReport(now: Microseconds, { attempt, outcome }: TaskReport): void {
    const cause = outcome.kind === 'aborted' ? outcome.reason : outcome.kind;
    const evidence = EVIDENCE.get(cause);
    if (evidence === undefined || this.seen.has(resultKey(attempt, evidence))) return;
    const claim = `${attemptName(attempt)} reported ${cause}`;
    this.violation.report(now, `${claim}, but its host returned no such result`);
  }
}

/**
 * Identifies a result that an attempt received. The result of a fetch also names the map output.
 */
function resultKey(attempt: AttemptId, status: string, output?: AttemptId): string {
  const key = `${attempt.job} ${attemptName(attempt)} ${status}`;
  return output === undefined ? key : `${key} ${attemptName(output)}`;
}
