// Runs one fixed schedule and records what happened in it, so that a test can assert on it
// directly.
import type {
  AttemptId,
  Effect,
  JobCompleted,
  JournalEntry,
  Message,
  NodeId,
} from '@lisping/core/protocol';
import { expect } from 'vitest';
import { CLUSTERS, optionsFor } from '@lisping/test-support/clusters';
import type { Observer } from '../../../src/simulator/cluster/protocol.ts';
import type { SimulationOptions } from '../../../src/simulator/run/options.ts';
import type { SimulationResult } from '../../../src/simulator/run/result.ts';
import { simulate } from '../../../src/simulator/run/simulate.ts';
import { referenceWorkload } from '../../../src/simulator/workload/reference/workload.ts';

/** Returns the options of one of the {@link CLUSTERS}. */
export function clusterOptions(name: string): SimulationOptions {
  const cluster = CLUSTERS.find((candidate) => candidate.name === name);
  if (cluster === undefined) throw new Error(`Unknown cluster "${name}"`);
  return optionsFor(cluster);
}

/** Returns the options of the reference workload on 50 replicas. */
export function referenceOptions(): SimulationOptions {
  const size = { replicas: 50, slots: 2, reduces: 16 };
  return optionsFor({ ...referenceWorkload(), ...size, name: 'reference', memo: true });
}

/** What happened in a schedule. Times are in microseconds. */
export interface History {
  /** The final status of each job, in the order in which the jobs finished. */
  readonly statuses: JobCompleted['status'][];
  /** When the last job finished. */
  finishedAt: number;
  /** The durable journal entries, in the order in which they were written. */
  readonly journal: { at: number; entry: JournalEntry }[];
  readonly messages: { at: number; from: NodeId; to: NodeId; message: Message }[];
  readonly assignments: { at: number; to: NodeId; attempt: AttemptId }[];
  /** The effects other than messages and timers. */
  readonly effects: { at: number; node: NodeId; effect: Effect }[];
}

/**
 * Runs one schedule and fails the test if any check fails.
 *
 * @param cluster Options, or the name of one of the {@link CLUSTERS}.
 */
export function runSchedule(
  cluster: string | SimulationOptions,
  overrides: Partial<SimulationOptions>,
): History & Pick<SimulationResult, 'tasks' | 'events'> {
  const history: History = {
    statuses: [],
    finishedAt: Number.POSITIVE_INFINITY,
    journal: [],
    messages: [],
    assignments: [],
    effects: [],
  };
  const recorder: Observer = {
    jobCompleted(now, _node, { status }) {
      history.statuses.push(status);
      history.finishedAt = now;
    },
    journalDurable(at, _node, _epoch, _first, entries) {
      for (const entry of entries) history.journal.push({ at, entry });
    },
    sent(at, from, to, message) {
      history.messages.push({ at, from, to, message });
      if (message.kind === 'assign') history.assignments.push({ at, to, attempt: message.attempt });
    },
    asked(at, node, effect) {
      history.effects.push({ at, node, effect });
    },
  };
  const options = typeof cluster === 'string' ? clusterOptions(cluster) : cluster;
  const { checks, tasks, events } = simulate({
    ...options,
    ...overrides,
    observe: () => [recorder],
  });
  expect(checks.filter(({ ok }) => !ok)).toEqual([]);
  return { ...history, tasks, events };
}

/** Returns the journal entries of one kind, each with the time when it became durable. */
export function entriesOf<Kind extends JournalEntry['kind']>(
  { journal }: History,
  kind: Kind,
): (Extract<JournalEntry, { kind: Kind }> & { at: number })[] {
  const isOfKind = (entry: JournalEntry): entry is Extract<JournalEntry, { kind: Kind }> =>
    entry.kind === kind;
  return journal.flatMap(({ at, entry }) => (isOfKind(entry) ? [{ ...entry, at }] : []));
}
