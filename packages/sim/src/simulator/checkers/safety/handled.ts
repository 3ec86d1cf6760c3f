/** S11: every (state, event) pair is handled, so no state machine throws. */
import type { Microseconds, NodeId } from '@lisping/core/protocol';
import { nodeName } from '../../cluster/nodes.ts';
import { BaseChecker } from '../base-checker.ts';

export class HandledChecker extends BaseChecker {
  readonly name: string = 'every-event-is-handled';
  readonly title: string = 'Every event is handled';
  readonly failureTitle: string = 'A state machine threw';

  machineThrew(now: Microseconds, node: NodeId, error: unknown): void {
    const what = error instanceof Error ? error.message : String(error);
    this.violation.report(now, `${nodeName(node)}: ${what}`);
  }
}
