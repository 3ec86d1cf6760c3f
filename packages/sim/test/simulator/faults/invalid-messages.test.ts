// No message that passes the wire codec makes a state machine throw, even if it makes no sense. The
// job may well fail or hang, since the protocol does not tolerate Byzantine nodes.
import {
  decodeMessage,
  DEFAULT_TIMING,
  encodeMessage,
  type Client,
  type Message,
} from '@lisping/core/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { ROUND_TRIP, routeOf } from '../../../src/simulator/cluster/codec.ts';
import { DEFAULT_CLUSTER_CONFIG } from '../../../src/simulator/cluster/config.ts';
import type { Fault } from '../../../src/simulator/cluster/faults/fault.ts';
import { CLIENT } from '../../../src/simulator/cluster/nodes.ts';
import { expectFailure, INPUT_MISSING } from '../../../src/simulator/oracle/expected.ts';
import { ScheduleFactory } from '../../../src/simulator/run/schedule-factory.ts';
import { JobWorkload } from '../../../src/simulator/workload/job-workload.ts';
import { Memo } from '../../../src/simulator/workload/memo.ts';
import { clusterOptions } from '../support/run-schedule.ts';

/** These faults make the nodes send every kind of report, and replay the journal twice. */
const FAULTS: readonly Fault[] = [
  { at: 0, kind: 'task', target: 'replica-0', task: '*', effect: 'throws', until: 1_000_000 },
  {
    at: 0,
    kind: 'task',
    target: 'replica-1',
    task: '*',
    effect: 'killed',
    record: 0,
    until: 1_000_000,
  },
  { at: 0, kind: 'cut', target: 'replica-0->replica-1', until: 25_000_000 },
  { at: 12_000_000, kind: 'crash', target: 'primary', disk: 'kept', until: 12_500_000 },
  { at: 14_000_000, kind: 'corruption', target: 'replica-1', partition: 0 },
  { at: 17_000_000, kind: 'crash', target: 'replica-0', disk: 'kept', until: 17_500_000 },
  { at: 29_000_000, kind: 'cancel', target: 'client', job: 1 },
  { at: 30_000_000, kind: 'crash', target: 'primary', disk: 'kept', until: 30_500_000 },
];
const MAX_EVENTS = 2_000;
const PATHS_PER_RUN = 6;

/** A place in a message, at any depth. An example of a `path` is `report.outcome.checksums.*`. */
interface Field {
  readonly path: string;
  readonly value: unknown;
  set(value: unknown): void;
}

function fieldsOf(owner: unknown, prefix: string): Field[] {
  if (typeof owner !== 'object' || owner === null) return [];
  return Object.entries(owner).flatMap(([key, value]: [string, unknown]) => {
    const isItem = Array.isArray(owner) || prefix.endsWith('.counters');
    const path = `${prefix}.${isItem ? '*' : key}`;
    const set = (other: unknown): void => void Reflect.set(owner, key, other);
    return [{ path, value, set }, ...fieldsOf(value, path)];
  });
}

/** Returns a function that runs a job, and lets `tamper` edit the fields of every message. */
function runnerOf(cluster: string): (tamper: (fields: Field[]) => void) => void {
  const options = { ...clusterOptions(cluster), replicas: 3, splitBytes: 300 };
  const factory = new ScheduleFactory({
    ...options,
    timing: DEFAULT_TIMING,
    cluster: DEFAULT_CLUSTER_CONFIG,
    workload: new JobWorkload({ ...options, taskTimeoutMs: Infinity }),
    memo: new Memo(true),
    // Only the checkers need the expected output.
    expected: () => expectFailure(INPUT_MISSING),
  });
  return (tamper) => {
    const knobs = { page: 2, secondJob: 5_000_000 };
    const schedule = factory.schedule({ seed: 'invalid', faults: FAULTS, knobs });
    const { world } = schedule;
    world.codec = (from, to, message): Message => {
      // Whatever a node has received, the messages that it sends must still be valid.
      const copy: Message = JSON.parse(encodeMessage(message));
      const valid = ROUND_TRIP(from, to, message);
      tamper(fieldsOf(copy, copy.kind));
      return decodeMessage(encodeMessage(copy), routeOf(from, to)) ?? valid;
    };
    schedule.begin([
      {
        delivered(now, node, _from, { kind }) {
          // The machine at the client's node is a Client.
          if (kind === 'job-status' && node === CLIENT)
            (world.process(node).machine as Client).requestStatus(now);
        },
      },
    ]);
    world.run(MAX_EVENTS);
    if (world.thrown !== null && !isFromSimulatedHost(world.thrown)) throw world.thrown;
  };
}

/**
 * A simulated host asserts that the nodes and tasks in an effect exist. A live host reports an
 * error.
 */
function isFromSimulatedHost(error: unknown): boolean {
  const frames = error instanceof Error ? (error.stack ?? '').split('\n').slice(1) : [];
  const origin = frames.find((frame) => !frame.includes('/errors/')) ?? '';
  return /sim.src.simulator.(?!cluster.(codec|primary))/.test(origin);
}

/** The values to put in place of `value`. `others` has those seen at the same path. */
function replacements(value: unknown, others: readonly unknown[]): readonly unknown[] {
  if (typeof value === 'number')
    return [0, 1, value - 1, value + 1, value + 7, 1_000, 2 ** 40, 2 ** 53 - 1, 1e308];
  if (typeof value === 'boolean') return [!value];
  if (!Array.isArray(value)) return [null, '__proto__', 'constructor', ...others];
  const items: readonly unknown[] = value;
  return [[], items.slice(1), [...items, ...items], ...others];
}

test.each(['default', 'map-only'])('no state machine throws in a %s job', async (cluster) => {
  const run = runnerOf(cluster);
  const seen = new Map<string, unknown[]>();
  run((fields) => {
    for (const { path, value } of fields) {
      if (seen.get(path)?.push(value) === undefined) seen.set(path, [value]);
    }
  });
  expect([...seen.keys()]).toEqual(
    expect.arrayContaining(['report.outcome.part', 'report.outcome.error', 'register.running.*']),
  );
  const paths = [...seen.keys()];

  /**
   * Runs the job, and replaces about ten occurrences of each target, each time with another value.
   */
  function corrupt(targets: readonly string[], offset: number): void {
    const occurrences = new Map(targets.map((path) => [path, offset]));
    run((fields) => {
      for (const field of fields) {
        const occurrence = occurrences.get(field.path);
        if (occurrence === undefined) continue;
        occurrences.set(field.path, occurrence + 1);
        const others = seen.get(field.path) ?? [];
        const period = Math.max(2, Math.floor(others.length / 10));
        if (occurrence % period !== 0) continue;
        const values = replacements(field.value, others);
        field.set(values[((occurrence / period) * 101) % values.length]);
      }
    });
  }

  // One case covers many paths. A run takes only a few, or the job would never get to its reduces.
  const count = Math.min(paths.length, caseCount(paths.length, { quick: PATHS_PER_RUN }));
  const order = fc.noBias(fc.shuffledSubarray(paths, { minLength: count, maxLength: count }));
  await fc.assert(
    fc.property(order, fc.nat(100_000), (shuffled, offset) => {
      for (let i = 0; i < shuffled.length; i += PATHS_PER_RUN) {
        corrupt(shuffled.slice(i, i + PATHS_PER_RUN), offset + i);
      }
    }),
    { numRuns: 1, endOnFailure: true },
  );
});
