// What checks get to see: histories, their own state, and the messages that faults let through.
import { expect, test } from 'vitest';
import type { BaseFault } from '../faults/fault.ts';
import { linearizable } from './linearizable.ts';
import type { Machine, MachineEffect } from './machine.ts';
import { registerModel } from './models.ts';
import { simulateMachines } from './simulate-machines.ts';

/** A machine that pushes one of the effects each second, and sends itself numbered heartbeats. */
function scripted(...script: readonly MachineEffect[]): () => Machine {
  return () => {
    const tick = { kind: 'set-timer', timer: 'tick', after: 100_000 } as const;
    const effects: MachineEffect[] = [tick];
    const timer = (now: number): void => {
      const heartbeat = { kind: 'send', to: 'x', message: { kind: 'beat', now } } as const;
      effects.push(tick, script[now / 1_000_000 - 1] ?? heartbeat);
    };
    return { effects, timer };
  };
}

test('the history pairs calls by id, and keeps those without a response', () => {
  const x = scripted(
    { kind: 'call', input: 'abandoned' },
    { kind: 'call', input: 'second' },
    { kind: 'call', input: 'concurrent', id: 7 },
    { kind: 'return', output: null },
  );
  let seen: unknown;
  simulateMachines({
    nodes: { x },
    seed: 'a',
    atEnd: { saves: ({ history }) => Boolean((seen = history)) },
  });
  expect(seen).toEqual([
    { client: 'x', input: 'abandoned', output: undefined, began: 1_000_000, ended: null },
    { client: 'x', input: 'second', output: null, began: 2_000_000, ended: 4_000_000 },
    { client: 'x', input: 'concurrent', output: undefined, began: 3_000_000, ended: null },
  ]);
});

test.each<[MachineEffect, string]>([
  [{ kind: 'return', output: 1, id: 2 }, 'x has no such open call'],
  [{ kind: 'return', output: undefined }, 'Use null'],
])('refuses %o', (effect, detail) => {
  const x = scripted({ kind: 'call', input: 1 }, effect);
  expect(simulateMachines({ nodes: { x }, seed: 'a' }).failure?.detail).toContain(detail);
});

test('the timeline ends at the call that fits no order, and folds the heartbeats', () => {
  const x = scripted(
    { kind: 'call', input: { kind: 'write', value: 1 } },
    { kind: 'return', output: null },
    { kind: 'call', input: { kind: 'read' } },
    { kind: 'return', output: 0 },
  );
  const { failure } = simulateMachines({
    nodes: { x },
    seed: 'a',
    atEnd: { register: ({ history }) => linearizable(history, registerModel(0)) },
  });
  const texts = failure?.timeline.map(({ text }) => text) ?? [];
  expect(texts).toContain('timer tick → calls write {value: 1}');
  expect(texts.slice(-3)).toEqual([
    '14 events that repeat earlier ones',
    'timer tick → returns 0',
    'register: x called read at 3.000 s and got 0 at 4.000 s, which fits no order of the calls',
  ]);
});

test('each run gives a check new state', () => {
  const perRun = () => {
    let calls = 0;
    return () => ++calls === 1;
  };
  const options = { nodes: { x: scripted() }, seed: 'a', schedules: 2 };
  expect(simulateMachines({ ...options, atEnd: { once: { perRun } } }).verdict).toBe('passed');
  expect(simulateMachines({ ...options, always: { once: { perRun } } }).failure?.check).toBe(
    'once',
  );
});

test('goals count schedules, and one that none reaches is inconclusive', () => {
  const options = { nodes: { x: scripted() }, seed: 'a', schedules: 3 };
  const { verdict, goals, report } = simulateMachines({
    ...options,
    sometimes: { early: ({ now }) => now < 500_000, down: ({ machine }) => machine('x') === null },
  });
  expect({ verdict, goals }).toEqual({ verdict: 'inconclusive', goals: { early: 3, down: 0 } });
  expect(report).toContain('? sometimes down: in 0 of 3 schedules');
  const broken = simulateMachines({
    ...options,
    sometimes: { throws: () => expect.unreachable() },
  });
  expect(broken.verdict).toBe('failed');
});

test.each<[BaseFault, string]>([
  [{ at: 0, until: 9, kind: 'cut', target: 'b,c<->a' }, 'd ping,d pong'],
  [
    { at: 0, until: 9, kind: 'loss', target: 'a->*', perMille: 1000, message: 'ping' },
    'b pong,c pong,d pong',
  ],
])('%o lets only %s through', (fault, expected) => {
  const received: string[] = [];
  const a = (): Machine => ({
    effects: ['b', 'c', 'd'].flatMap((to) =>
      ['ping', 'pong'].map((message) => ({ kind: 'send', to, message })),
    ),
  });
  const listener = ({ name }: { name: string }): Machine<string> => ({
    effects: [],
    receive: (_now, _from, message) => void received.push(`${name} ${message}`),
  });
  simulateMachines({
    nodes: { a, b: listener, c: listener, d: listener },
    seed: 'a',
    faults: [fault],
    twice: false,
  });
  expect(received.sort().join()).toBe(expected);
});

test('the shrinker keeps a fault that only a stronger one could simplify', () => {
  const fault = { at: 0, until: 45, kind: 'disk-slow', target: 'x', factor: 45 } as const;
  const { failure } = simulateMachines({
    nodes: { x: (): Machine => ({ effects: [{ kind: 'write', effect: 1, values: { a: 1 } }] }) },
    seed: 'a',
    faults: [fault],
    disk: { base: 1000, jitter: 0 },
    eventually: { written: ({ disk }) => disk('x').has('a') },
    always: { prompt: ({ now }) => now < 45_000 || now >= 20_000_000 },
  });
  expect(failure?.faults).toEqual([fault]);
});

test('a history is inconclusive until one call has a response', () => {
  const call = { kind: 'call', input: 'read' } as const;
  const silent = simulateMachines({ nodes: { x: scripted(call) }, seed: 'a' });
  expect(silent.verdict).toBe('inconclusive');
  expect(silent.report).toContain('no call got a response');
  const x = scripted(call, call, { kind: 'return', output: 0 });
  expect(simulateMachines({ nodes: { x }, seed: 'a' }).verdict).toBe('passed');
});

test('a failure has the events that its timeline omits, and the report says where', () => {
  const { failure, report } = simulateMachines({
    nodes: { x: scripted() },
    seed: 'a',
    always: { 'ends early': ({ now }) => now < 5_000_000 },
  });
  const heartbeat = expect.objectContaining({ at: 2_500_000, node: 'x' });
  expect(failure?.timeline).not.toContainEqual(heartbeat);
  expect(failure?.fullTimeline).toContainEqual(heartbeat);
  expect(report).toContain('result.failure.fullTimeline');
});
