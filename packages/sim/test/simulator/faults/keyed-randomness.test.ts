// Each message draws its latency from its own key, so a fault does not shift the draws of the
// others.
import type { Message, Microseconds, NodeId } from '@lisping/core/protocol';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { swarmFaults } from '../../../src/simulator/search/swarm/swarm.ts';
import type { Fault } from '../../../src/simulator/cluster/faults/fault.ts';
import { MessageKeys } from '../../../src/simulator/cluster/keys.ts';
import { Occurrences } from '../../../src/simulator/kernel/occurrences.ts';
import type { Observer } from '../../../src/simulator/cluster/protocol.ts';
import { referenceWorkload } from '../../../src/simulator/workload/reference/workload.ts';
import { simulate } from '../../../src/simulator/run/simulate.ts';

const REPLICAS = 6;

/** Records the latency of every message under its key and its occurrence count. */
class Delays implements Observer {
  readonly byKey = new Map<string, Microseconds>();
  private readonly keys = new MessageKeys();
  private readonly occurrences = new Occurrences();
  private readonly sentAt = new Map<Message, { key: string; at: Microseconds }>();

  sent(at: Microseconds, from: NodeId, to: NodeId, message: Message): void {
    this.keys.read(from, to, message);
    const { low, high } = this.keys;
    const occurrence = this.occurrences.next(low, high, at);
    const key = `${from}>${to} ${message.kind} ${low} ${high} ${occurrence}`;
    this.sentAt.set(message, { key, at });
  }

  delivered(now: Microseconds, _node: NodeId, _from: NodeId, message: Message): void {
    this.arrived(now, message);
  }

  undelivered(now: Microseconds, _node: NodeId, _from: NodeId, message: Message): void {
    this.arrived(now, message);
  }

  private arrived(now: Microseconds, message: Message): void {
    const sent = this.sentAt.get(message);
    if (sent !== undefined) this.byKey.set(sent.key, now - sent.at);
  }
}

const { inputs, ...workload } = referenceWorkload();
const [text] = inputs;

function delaysUnder(seed: string, faults: readonly Fault[]): Map<string, Microseconds> {
  const delays = new Delays();
  simulate({
    ...workload,
    inputs: [{ path: 'text', bytes: text?.bytes.subarray(0, 20_000) ?? new Uint8Array() }],
    reduces: 3,
    jobName: 'word-count',
    replicas: REPLICAS,
    slots: 2,
    failRate: 0,
    seed,
    schedules: 1,
    keepGoing: true,
    faults,
    parameters: {},
    memo: true,
    taskTimeoutMs: Infinity,
    makespan: 20_000_000,
    observe: () => [delays],
  });
  return delays.byKey;
}

test('removing a fault does not change the latency of any other message', () => {
  let compared = 0;
  const seeds = caseCount(12, { quick: 1, ci: 4 });
  for (let i = 0; i < seeds; i++) {
    const seed = `delays ${i}`;
    const faults = swarmFaults(seed, {
      replicas: REPLICAS,
      makespan: 20_000_000,
      // These kinds change the time between sending and delivery by design.
      without: ['delay', 'duplication', 'pause', 'reorder', 'hold', 'tie', 'clock', 'store-slow'],
    });
    const all = delaysUnder(seed, faults);
    for (const fault of faults) {
      const rest = delaysUnder(
        seed,
        faults.filter((other) => other !== fault),
      );
      for (const [key, delay] of rest) {
        const before = all.get(key);
        if (before === undefined) continue;
        compared++;
        if (before !== delay) expect(`${key} ${delay}`).toBe(`${key} ${before}`);
      }
    }
  }
  expect(compared).toBeGreaterThan(400 * seeds);
});
