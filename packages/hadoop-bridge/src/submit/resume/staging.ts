// Keeps the staged output of a run for `--resume`, until the commit begins to publish it.
import type { StagingArea } from '@lisping/io';
import type { RunLog } from './run-log.ts';

/** Returns a staging area that logs its first `publish`, and whose `discard` deletes the whole run. */
export function loggedStaging<Area extends StagingArea>(area: Area, log: RunLog): Area {
  let logged: Promise<void> | undefined;
  return {
    ...area,
    async publish(path) {
      await (logged ??= log.recordPublishing());
      await area.publish(path);
    },
    async discard() {
      // Once publishing has begun, always discard: the commit's journal relies on the discard to stop delayed
      // publish requests, and no other client can take over the run.
      if (log.isPublishing || (await log.ownership()) === 'owned') await area.discard();
      await log.delete();
    },
  };
}
