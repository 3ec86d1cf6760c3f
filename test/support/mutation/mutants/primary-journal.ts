/**
 * Deliberate bugs in `primary/journal.ts` for the simulator to find. Each edit replaces its
 * `anchor` text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/protocol/primary/journal.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'outcome-applied-before-journal',
    description: 'The outcome of a job takes effect as soon as its journal write is issued',
    edits: [
      {
        file,
        anchor: `state.effects.push({ kind: 'journal-write', effect, epoch: state.epoch, entries: batch });
}`,
        replacement: `state.effects.push({ kind: 'journal-write', effect, epoch: state.epoch, entries: batch });
  for (const entry of batch) if (entry.kind === 'job-outcome') state.proposed.push(entry);
}`,
      },
    ],
  },
  {
    name: 'journal-write-failure-ignored',
    description: 'The primary carries on after a failed journal write',
    edits: [
      {
        file,
        anchor: "result.kind === 'journal-written' && !result.ok",
        replacement:
          "result.kind === 'journal-written' && !result.ok && journal.kind !== 'writing'",
      },
    ],
  },
  {
    name: 'epoch-marker-shared',
    description: 'A primary claims an epoch whose marker another primary created',
    edits: [
      {
        file,
        anchor: "if (result.created === 'created') return readNext",
        replacement: "if (result.created !== 'unknown') return readNext",
      },
    ],
  },
  {
    name: 'recovery-stops-at-empty-file',
    description: 'Recovery starts from scratch if the newest journal file is empty',
    edits: [
      {
        file,
        anchor: 'if (first === undefined) return readNext(state, epoch, older);',
        replacement: 'if (first === undefined) return adopt(state, epoch, []);',
      },
    ],
  },
  {
    name: 'checkpoint-drops-jobs',
    description: 'A checkpoint omits the running jobs',
    edits: [
      {
        file: 'core/src/protocol/primary/checkpoint.ts',
        anchor: 'for (const job of state.jobs) addJob(entries, job);',
        replacement: '',
      },
    ],
  },
  {
    name: 'fencing-check-ignored',
    description: 'The primary ignores a newer epoch marker after a journal write',
    edits: [
      {
        file,
        anchor: "if (highest(result.epochs) > state.epoch) return stepDown(state, 'superseded');",
        replacement: '',
      },
    ],
  },
  {
    name: 'checkpoint-not-replayed',
    description: 'Recovery skips the checkpoint and replays only the entries after it',
    edits: [
      {
        file,
        anchor: 'return adopt(state, epoch, entries);',
        replacement: 'return adopt(state, epoch, entries.slice(first.entries + 1));',
      },
    ],
  },
  {
    name: 'adoption-failure-ignored',
    description: 'The primary starts serving although its first checkpoint could not be written',
    edits: [
      {
        file,
        anchor: "result.kind === 'journal-written' && !result.ok",
        replacement:
          "result.kind === 'journal-written' && !result.ok && journal.kind !== 'adopting'",
      },
    ],
  },
];
