// Gives each group of failed schedules a replay id, for `keepGoing`.
import type { PassesResult } from './engine.ts';
import type { SimFaults } from './faults.ts';
import type { FailedSchedules, SimRequest } from './messages.ts';
import type { PreparedSimulation } from './prepare.ts';
import { encodeReplayId } from './replay/id.ts';
import { recordOf } from './replay/record-run.ts';

/** Runs the first schedule of each group again, since a replay id needs its part in every pass. */
export function describeFailureGroups(
  request: SimRequest,
  prepared: PreparedSimulation,
  faults: SimFaults,
  run: PassesResult,
): FailedSchedules[] {
  return run.last.result.failureGroups.map(({ check, count, schedule }) => {
    const reported = schedule === run.schedule ? run : { ...run, ...run.rerun(schedule) };
    const replay = encodeReplayId(recordOf(request, prepared, faults, reported));
    return { check, count, first: schedule + 1, replay };
  });
}
