// Asserts that nothing is lost on the way through the wire codec or the journal.
import { deepStrictEqual } from 'node:assert';
import {
  decodeMessage,
  encodeMessage,
  type JournalEntry,
  type Message,
  type Primary,
  type Route,
} from '../../../src/protocol/index.ts';
import { apply } from '../../../src/protocol/primary/apply.ts';
import { checkpointOf } from '../../../src/protocol/primary/checkpoint.ts';
import { assertJobInvariants } from '../../../src/protocol/primary/invariants.ts';
import { createState, type PrimaryState } from '../../../src/protocol/primary/state.ts';
import type { Journal } from './transcript/journal.ts';

/** Returns a copy of a value, as another process would read it. */
function throughJson<T>(value: T): T {
  return JSON.parse(JSON.stringify(value)) as T;
}

export function assertMessageRoundTrip(message: Message, route: Route): void {
  deepStrictEqual(decodeMessage(encodeMessage(message), route), throughJson(message));
}

/** Selects the fields that state.ts marks as journaled. */
function journaledFields(state: PrimaryState): unknown {
  const replicas = [...state.replicas.values()].filter(({ inJournal }) => inJournal);
  return throughJson({
    replicas: replicas.map(({ id }) => id).toSorted((a, b) => a - b),
    ended: [...state.ended],
    forgottenJobs: state.forgottenJobs,
    pendingCleanups: [...state.pendingCleanups],
    jobs: state.jobs.map((job) => ({
      submission: [job.plan, job.client],
      outcome: [job.status, job.error],
      totals: [job.mapsCommitted, job.partsCommitted, job.versionsDigest],
      tasks: [...job.maps, ...job.reduces].map((task) => ({
        output: [task.canonical, task.committed],
        failures: [task.failures, task.error, task.processesLost],
      })),
    })),
  });
}

function replay({ self, timing }: PrimaryState, entries: readonly JournalEntry[]): PrimaryState {
  const successor = createState(self, timing);
  for (const entry of throughJson(entries)) apply(successor, entry, false);
  return successor;
}

/** The journal files that have been checked. A write replaces a file's array. */
const checkedFiles = new WeakSet<readonly JournalEntry[]>();

/**
 * Asserts that the primary's journal file rebuilds its journaled state, and that a checkpoint of
 * that state does too. Does nothing during a write, when the file may be ahead of the state.
 */
export function assertJournalRoundTrip(primary: Primary, journal: Journal): void {
  const state = primary['state'];
  const file = journal.read(state.epoch);
  // A successor deletes the file of a superseded primary.
  if (state.journal.kind !== 'idle' || file.length === 0 || checkedFiles.has(file)) return;
  checkedFiles.add(file);
  state.jobs.forEach(assertJobInvariants);
  const expected = journaledFields(state);
  deepStrictEqual(journaledFields(replay(state, file)), expected);
  deepStrictEqual(journaledFields(replay(state, checkpointOf(state))), expected);
}
