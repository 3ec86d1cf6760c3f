/**
 * Deliberate bugs in `primary/apply.ts` for the simulator to find. Each edit replaces its `anchor`
 * text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/protocol/primary/apply.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'failures-lost-on-recovery',
    description: 'Journal replay ignores failed attempts, so a restart resets the retry limit',
    edits: [
      {
        file,
        anchor: 'task.failures = withItem(task.failures, entry.attempt);',
        replacement: 'if (isThisEpoch) task.failures = withItem(task.failures, entry.attempt);',
      },
    ],
  },
  {
    name: 'counters-doubled',
    description: 'The counters of a re-executed map are added twice',
    seenIn: 'SPARK-732',
    edits: [
      {
        file,
        anchor:
          'for (const task of job.maps) if (task.canonical !== null) add(task.canonical.counters);',
        replacement: `for (const task of job.maps) {
    if (task.canonical === null) continue;
    add(task.canonical.counters);
    if (task.canonical.attempt.number > 0) add(task.canonical.counters);
  }`,
      },
    ],
  },
  {
    name: 'stale-counters-kept',
    description: 'A new map output version keeps the counters of the previous version',
    edits: [
      {
        file,
        anchor: 'checksumsDigest: digest, counters }',
        replacement: 'checksumsDigest: digest, counters: canonical?.counters ?? counters }',
      },
    ],
  },
  {
    name: 'job-end-lost-on-recovery',
    description: 'Journal replay ignores the end of a job, so a new primary resumes it',
    seenIn: 'MAPREDUCE-4819',
    edits: [
      {
        file,
        anchor: 'return applyJobEnded(state, entry);',
        replacement: `if (isThisEpoch) applyJobEnded(state, entry);
      return;`,
      },
    ],
  },
  {
    name: 'finished-job-stays-active',
    description: 'A finished job stays in the list of active jobs',
    edits: [
      {
        file,
        anchor: 'state.jobs = state.jobs.filter((other) => other !== job);',
        replacement: '',
      },
    ],
  },
  {
    name: 'job-error-dropped',
    description: 'The final status of a failed job carries no error',
    edits: [{ file, anchor: 'error: job.error,', replacement: 'error: null,' }],
  },
];
