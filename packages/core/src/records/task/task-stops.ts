// Fails a task at its first warning that is a stop. The driver would also find the stop in the
// task's counters, but only after the whole pass.
import { isAllowed, stopError } from '../errors/warning-policy.ts';
import { createWarning } from '../errors/warnings.ts';
import { instructionsIn } from '../exchange/instructions.ts';
import type { TaskConfig } from './config.ts';
import type { OnWarning } from './counters.ts';
import type { FailureTracker } from './failure-tracker.ts';

/** Returns the listener for a task's warnings, or undefined if its run publishes nothing. */
export function failOnStops(
  { parameters }: TaskConfig,
  failures: FailureTracker,
): OnWarning | undefined {
  const { allowedStops } = instructionsIn(parameters);
  if (allowedStops === undefined) return undefined;
  return (kind, { message, hint, input }) => {
    const warning = { ...createWarning(kind, message, hint), input };
    if (warning.severity !== 'stop' || isAllowed(warning, allowedStops)) return;
    // The message names the place. A format warns before it hands over its record, so the task's
    // current record would be an innocent one.
    throw failures.recordForTask(stopError([warning]));
  };
}
