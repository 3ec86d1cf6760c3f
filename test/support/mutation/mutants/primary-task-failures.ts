/**
 * Deliberate bugs in `primary/task-failures.ts` for the simulator to find. Each edit replaces its
 * `anchor` text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/protocol/primary/task-failures.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'retry-limit-ignored',
    description: 'A task that keeps failing is retried forever',
    edits: [{ file, anchor: 'failures >= state.timing.attemptsPerTask', replacement: 'false' }],
  },
  {
    name: 'poison-record-ignored',
    description: 'A record that kills every process that reads it never fails the job',
    edits: [{ file, anchor: 'of task.processesLost) {', replacement: 'of []) {' }],
  },
  {
    name: 'crash-awaits-every-replica',
    description:
      'A record is not blamed until it has crashed on a replica that cannot run the task',
    knownSurvivor: 'An injected crash ends, and the job then succeeds. A transcript covers it',
    edits: [{ file, anchor: ' || cannotFetchInput(state, member, task)', replacement: '' }],
  },
  {
    name: 'no-task-retries',
    description: 'The first failed attempt fails the job',
    edits: [
      { file, anchor: 'failures >= state.timing.attemptsPerTask', replacement: 'failures > 0' },
    ],
  },
];
