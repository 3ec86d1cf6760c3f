import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'A failure is acknowledged when it is in the journal',
  edits: [
    {
      file: 'core/src/protocol/primary/reports.ts',
      anchor: `      return decideFailure(state, live, { kind: 'attempt-failed', attempt, error: outcome.error });`,
      replacement: `      answerJournaled(state, replica, attempt);
      return decideFailure(state, live, { kind: 'attempt-failed', attempt, error: outcome.error });`,
    },
  ],
};
