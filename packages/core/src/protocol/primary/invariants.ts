/** The relations between the fields of state.ts. The counters of a job summarize its tasks. */
import { assert } from '@lisping/core';
import type { Job, Task } from './state.ts';

/** Takes time in proportion to the job's tasks, so the primary calls it once, when the job ends. */
export function assertJobInvariants(job: Job): void {
  const { maps, reduces, running } = job;
  const tasks = [...maps, ...reduces];
  tasks.forEach(assertTaskInvariants);
  assert(job.mapsQueued === count(maps, (task) => task.queued), 'mapsQueued is wrong');
  assert(job.reducesQueued === count(reduces, (task) => task.queued), 'reducesQueued is wrong');
  assert(
    job.mapsAvailable === count(maps, (task) => task.copies.length > 0),
    'mapsAvailable is wrong',
  );
  assert(
    job.mapsCommitted === count(maps, (task) => task.canonical !== null),
    'mapsCommitted is wrong',
  );
  assert(
    job.partsCommitted === count(tasks, (task) => task.committed !== null),
    'partsCommitted is wrong',
  );
  assert(job.partsPublished <= job.partsCommitted, 'a part was published before its commit');
  const busyMaps = count([...running.map], (live) => !live.ended);
  const busyReduces = count([...running.reduce], (live) => !live.ended);
  assert(job.liveReduces === busyReduces, 'liveReduces is wrong');
  assert(job.busySlots === busyMaps + busyReduces, 'busySlots is wrong');
}

function assertTaskInvariants(task: Task): void {
  assert(!task.queued || task.live.length === 0, 'a queued task has a live attempt');
  assert(task.copies.length === 0 || task.canonical !== null, 'an uncommitted output has a copy');
  assert(task.canonical === null || task.committed === null, 'a task has both kinds of output');
  for (const live of task.live) {
    const isListed = live.replica.live.includes(live) && task.job.running[task.kind].has(live);
    assert(isListed, 'a live attempt is missing from its replica or its job');
  }
}

function count<T>(items: readonly T[], test: (item: T) => boolean): number {
  return items.filter(test).length;
}
