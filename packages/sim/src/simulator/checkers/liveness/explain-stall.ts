/**
 * Explains why a job has not finished, for the messages of the termination and deadlock checkers.
 */
import { PRIMARY, SUCCESSOR } from '../../cluster/nodes.ts';
import type { WorldView } from '../../cluster/observer.ts';
import type { CheckContext } from '../checker.ts';
import type { AttemptHistory } from '../support/attempt-history.ts';
import { MissingTasks } from './missing-tasks.ts';
import type { CommittedLog } from '../support/committed-log.ts';

/** Describes the earliest step of the job that is still incomplete. */
export function explainStall(
  context: CheckContext,
  journal: CommittedLog,
  history: AttemptHistory,
  world: WorldView,
): string {
  if (![PRIMARY, SUCCESSOR].some((node) => world.process(node).up)) return 'no primary is up';
  if (journal.latestEpoch === 0) return 'no primary has opened its journal';
  if (journal.ended !== null || journal.refused !== null) {
    return 'the final status is journaled, but the client has not received it';
  }
  if (journal.submitted === null) return 'the job submission is not journaled';
  const tasks = new MissingTasks(context, world, (kind, task) =>
    history.assignments(kind, task).at(-1),
  );
  if (journal.outcome !== null)
    return `the job is ${journal.outcome.entry.outcome}, and ${tasks.describeStore()}`;
  return tasks.explain((task) => journal.parts[task] !== undefined);
}
