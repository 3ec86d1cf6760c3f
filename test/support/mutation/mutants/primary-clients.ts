/**
 * Deliberate bugs in `primary/clients.ts` for the simulator to find. Each edit replaces its
 * `anchor` text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/protocol/primary/clients.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'cancel-changes-final-status',
    description: 'A cancel request for a finished job is treated as one for an unknown job',
    edits: [
      { file, anchor: 'state.ended.has(id) || mayBeForgotten', replacement: 'mayBeForgotten' },
    ],
  },
  {
    name: 'cancel-ignored',
    description: 'A cancel request for a running job has no effect',
    edits: [{ file, anchor: "proposeOutcome(state, job, 'cancelling', null);", replacement: '' }],
  },
  {
    name: 'early-cancel-dropped',
    description: 'A cancel request that arrives before its submit request is dropped',
    edits: [
      {
        file,
        anchor:
          "propose(state, { kind: 'job-rejected', job: id, status: 'cancelled', error: null });",
        replacement: '',
      },
    ],
  },
  {
    name: 'planning-error-ignored',
    description: 'A job whose planning fails never gets a final status',
    edits: [
      {
        file,
        anchor: `propose(state, {
    kind: 'job-rejected',`,
        replacement: `void ({
    kind: 'job-rejected',`,
      },
    ],
  },
];
