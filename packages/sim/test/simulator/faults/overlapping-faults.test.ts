// Overlapping faults on one target: each applies for its own interval, and only once.
import type { NodeId } from '@lisping/core/protocol';
import { expect, test } from 'vitest';
import { replicaNode } from '../../../src/simulator/cluster/nodes.ts';
import type { BaseFault } from '../../../src/simulator/faults/fault.ts';
import { parseLink } from '../../../src/simulator/faults/target.ts';
import type { Machine, MachineEffect } from '../../../src/simulator/machines/machine.ts';
import { ANY_NODE } from '../../../src/simulator/kernel/network.ts';
import { simulateMachines } from '../../../src/simulator/machines/simulate-machines.ts';

test('*<->* matches each packet once, and a<->b has two directions', () => {
  const nodeOf = (name: string): NodeId => replicaNode(Number(name));
  expect(parseLink('*<->*', nodeOf)).toEqual([{ from: ANY_NODE, to: ANY_NODE }]);
  expect(parseLink('1<->2', nodeOf)).toHaveLength(2);
});

test('a link that repeats its nodes a billion times has few directions', () => {
  const link = `${'1,'.repeat(40_000)}1->${'2,'.repeat(40_000)}3`;
  expect(parseLink(link, (name) => replicaNode(Number(name)))).toHaveLength(2);
});

test('overlapping faults begin and end in linear time', () => {
  const interval = { at: 0, until: 1000 };
  const faults = Array.from({ length: 10_000 }, (): BaseFault[] => [
    { ...interval, kind: 'cut', target: 'a->b' },
    { ...interval, kind: 'slow', target: 'a', factor: 2 },
    { ...interval, kind: 'disk-slow', target: 'a', factor: 2 },
  ]).flat();
  const nodes = { a: worker, b: worker };
  const atEnd = {
    'has worked': ({ outputs }: { outputs: readonly unknown[] }) => outputs.length > 0,
  };
  expect(() =>
    simulateMachines({ nodes, seed: 'many', maxEvents: 1e6, duration: 5_000_000, faults, atEnd }),
  ).not.toThrow();
});

/** Works in steps of one second, and outputs the time after each. */
function worker(): Machine {
  const effects: MachineEffect[] = [];
  const work = (): void => void effects.push({ kind: 'work', effect: 1, duration: 1_000_000 });
  return {
    effects,
    start: work,
    completed: (now) => {
      effects.push({ kind: 'output', value: now });
      work();
    },
  };
}

test.each([1, 2])(
  '%i backward jumps outlast their faults, and healing waits for them',
  (length) => {
    const jump = { kind: 'clock', target: 'a', offset: -30_000_000, drift: 0 } as const;
    let lag = 0;
    const { failure } = simulateMachines({
      nodes: { a: worker },
      seed: 'a',
      faults: Array.from({ length }, (_, at) => ({ ...jump, at, until: 1000 })),
      atEnd: {
        'measures the lag': ({ outputs }) => {
          lag = Math.max(...outputs.map(({ at, value }) => at - Number(value)));
          return true;
        },
      },
    });
    expect({ failure, lag }).toEqual({ failure: null, lag: length * 30_000_000 });
  },
);

test.each([
  [10_000_000, 2_000_000],
  [2_000_000, 10_000_000],
])('a packet held until %i and until %i arrives when both holds have ended', (first, second) => {
  const sender = (): Machine => {
    const effects: MachineEffect[] = [];
    const timer = (): void => void effects.push({ kind: 'send', to: 'receiver', message: 1 });
    const start = (): void =>
      void effects.push({ kind: 'set-timer', timer: 'send', after: 1_000_000 });
    return { effects, start, timer };
  };
  const receiver = (): Machine => {
    const effects: MachineEffect[] = [];
    return { effects, receive: (now) => void effects.push({ kind: 'output', value: now }) };
  };
  let received: unknown;
  simulateMachines({
    nodes: { sender, receiver },
    seed: 'hold',
    duration: 20_000_000,
    faults: [
      { at: 0, kind: 'hold', target: 'sender->receiver', until: first },
      { at: 500_000, kind: 'hold', target: 'sender->receiver', until: second },
    ],
    atEnd: { 'the message arrived': ({ outputs }) => (received = outputs[0]?.value) !== undefined },
  });
  expect(received).toBeGreaterThanOrEqual(10_000_000);
});

test('when a nested slow fault ends, the outer factor applies again', () => {
  const done: number[] = [];
  simulateMachines({
    nodes: { worker },
    seed: 'slow',
    duration: 20_000_000,
    faults: [
      { at: 0, kind: 'slow', target: 'worker', until: 20_000_000, factor: 2 },
      { at: 3_000_000, kind: 'slow', target: 'worker', until: 4_500_000, factor: 5 },
    ],
    atEnd: {
      'it worked': ({ outputs }) => {
        done.splice(0, done.length, ...outputs.map(({ at }) => Math.round(at / 1_000_000)));
        return true;
      },
    },
  });
  const steps = done.slice(1).map((at, index) => at - (done[index] ?? 0));
  expect(Math.max(...steps.slice(2))).toBe(2);
});
