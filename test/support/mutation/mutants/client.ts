/**
 * Deliberate bugs in `client/client.ts` for the simulator to find. Each edit replaces its `anchor`
 * text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/protocol/client/client.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'cancel-not-retried',
    description: 'The client stops resending a cancel request once the primary knows the job',
    edits: [
      {
        file,
        anchor: 'if (since !== null && request.cancel) this.send',
        replacement: 'if (since !== null && request.cancel && !request.acknowledged) this.send',
      },
    ],
  },
  {
    name: 'progress-regresses',
    description: 'The client accepts progress that is lower than what it has already shown',
    edits: [
      {
        file,
        anchor: 'request.progress = maxProgress(request.progress, progress);',
        replacement: 'request.progress = progress;',
      },
    ],
  },
  {
    name: 'completion-delivered-twice',
    description: 'The client reports the completion of a job more than once',
    edits: [{ file, anchor: 'request.ended = true;', replacement: '' }],
  },
  {
    name: 'client-never-retries',
    description: 'The client does not retry its requests',
    edits: [
      {
        file,
        anchor: 'for (const request of this.unfinished) this.sendRequest(request);',
        replacement: '',
      },
    ],
  },
  {
    name: 'client-never-fails-over',
    description: 'The client keeps using the address of a primary that no longer responds',
    edits: [{ file, anchor: 'this.address.recordRequest();', replacement: '' }],
  },
];
