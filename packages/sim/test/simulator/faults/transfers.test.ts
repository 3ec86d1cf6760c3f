// Control messages have their encoded size only with the codec, and a fault can cut a long transfer
// of data.
import {
  encodeMessage,
  type Effect,
  type EffectResult,
  type Message,
  type NodeId,
} from '@lisping/core/protocol';
import { describe, expect, test } from 'vitest';
import { CostObserver, noCost } from '../support/cost.ts';
import { DEFAULT_CLUSTER_CONFIG } from '../../../src/simulator/cluster/config.ts';
import type { Fault } from '../../../src/simulator/cluster/faults/fault.ts';
import type { Knobs } from '../../../src/simulator/cluster/knobs.ts';
import { nodeName } from '../../../src/simulator/cluster/nodes.ts';
import type { Observer } from '../../../src/simulator/cluster/protocol.ts';
import { simulate } from '../../../src/simulator/run/simulate.ts';
import { clusterOptions } from '../support/run-schedule.ts';

function run(knobs: Knobs, faults: readonly Fault[], ...observers: Observer[]): void {
  const options = { ...clusterOptions('default'), knobs, faults };
  const { checks } = simulate({ ...options, observe: () => observers });
  expect(checks.filter(({ ok }) => !ok)).toEqual([]);
}

describe('control messages', () => {
  test.each([
    ['arrive as they are, after the latency', {}],
    ['arrive as equal copies with the codec', { roundTripsMessages: true }],
  ] as const)('%s, and the largest is recorded', (_, knobs) => {
    const hasCodec = 'roundTripsMessages' in knobs;
    // By the time of arrival and the link.
    const inFlight = new Map<string, Message[]>();
    const sizes: number[] = [];
    const cost = noCost();
    const { latency } = DEFAULT_CLUSTER_CONFIG.network;
    const observer: Observer = {
      sent(now, from, to, message) {
        const size = Buffer.byteLength(encodeMessage(message));
        sizes.push(size);
        const due = now + latency;
        const key = `${due} ${from} ${to}`;
        inFlight.set(key, [...(inFlight.get(key) ?? []), message]);
      },
      delivered(now, to, from, message) {
        const due = inFlight.get(`${now} ${from} ${to}`) ?? [];
        expect(due).toContainEqual(message);
        expect(due.includes(message)).toBe(!hasCodec);
      },
    };
    run({ jitter: 1, ...knobs }, [], observer, new CostObserver(cost));
    expect(cost.largestMessageBytes).toBe(Math.max(...sizes));
  });
});

describe('a transfer that outlasts the expiry timeout', () => {
  const DURATION = 6_000_000;

  interface Transfer {
    readonly from: string;
    readonly to: string;
    readonly start: number;
    readonly end: number;
    readonly result: EffectResult;
  }

  function endsOf(node: NodeId, effect: Effect): Pick<Transfer, 'from' | 'to'> | null {
    if (effect.kind === 'fetch' && effect.from !== node) {
      return { from: nodeName(effect.from), to: nodeName(node) };
    }
    const isUpload = effect.kind === 'store' && effect.operation.kind === 'upload';
    return isUpload ? { from: nodeName(node), to: 'store' } : null;
  }

  /** Runs a job, and returns its first completed transfer for which `matches` holds. */
  function findTransfer(faults: Fault[], matches: (transfer: Transfer) => boolean): Transfer {
    const starts = new Map<Effect, number>();
    const transfers: Transfer[] = [];
    run({ extraTransferTime: DURATION }, faults, {
      asked: (now, _node, effect) => starts.set(effect, now),
      completed(end, node, request, result) {
        const ends = endsOf(node, request);
        if (ends !== null)
          transfers.push({ ...ends, start: starts.get(request) ?? 0, end, result });
      },
    });
    const transfer = transfers.find(matches);
    if (transfer === undefined) throw new Error('No transfer matches');
    return transfer;
  }

  const { fetchTimeout, storeTimeout } = DEFAULT_CLUSTER_CONFIG;
  const fetch = { data: 'segments', timeout: fetchTimeout, result: { kind: 'unreachable' } };
  const upload = {
    data: 'a part',
    timeout: storeTimeout,
    result: { kind: 'store', status: 'unknown' },
  };

  test.each([
    { ...fetch, kind: 'cut' },
    { ...fetch, kind: 'crash' },
    { ...upload, kind: 'cut' },
  ] as const)('of $data times out after a $kind', ({ kind, timeout, result }) => {
    const isUpload = result.kind === 'store';
    const { from, to, start, end } = findTransfer([], (one) => (one.to === 'store') === isUpload);
    expect(end - start).toBeGreaterThan(DURATION);
    const during = { at: start + DURATION / 2, until: start + DURATION / 2 + 1_000 };
    const fault: Fault =
      kind === 'cut'
        ? { ...during, kind, target: `${from}->${to}` }
        : { ...during, kind, target: from, disk: 'kept' };
    const cut = findTransfer(
      [fault],
      (one) => one.start === start && one.from === from && one.to === to,
    );
    expect(cut).toMatchObject({ end: during.at + timeout, result });
  });
});
