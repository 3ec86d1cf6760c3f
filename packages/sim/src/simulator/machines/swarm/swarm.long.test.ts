// Many systems finish their work within milliseconds. The swarm must inject its faults within that
// time, and the timeline must show their consequences however long the run continues.
import { expect, test } from 'vitest';
import type { Machine, MachineEffect, NodeContext } from '../machine.ts';
import { simulateMachines } from '../simulate-machines.ts';
import { parseSchedule } from '../../faults/parse.ts';
import { faultSchemaFor } from '../fault-schema.ts';
import { Names } from '../protocol.ts';
import { machineSwarm } from './swarm.ts';
import { TriggerLog } from './triggers.ts';

interface Add {
  readonly add: number;
}
type Counter = Machine<Add> & { readonly effects: MachineEffect<Add>[] };

/** Has a bug: it does not deduplicate requests. */
function server(): Counter & { count: number } {
  const effects: MachineEffect<Add>[] = [];
  return {
    effects,
    count: 0,
    receive(_now, from, message) {
      this.count++;
      effects.push({ kind: 'send', to: from, message });
    },
  };
}

/** Sends requests one at a time, and retries each until it gets a response. */
function clientOf(requests: number): () => Counter {
  return () => {
    const effects: MachineEffect<Add>[] = [];
    let add = 0;
    const ask = (): void => {
      effects.push({ kind: 'send', to: 'server', message: { add } });
      effects.push({ kind: 'set-timer', timer: 'again', after: 100_000 });
    };
    return {
      effects,
      start: ask,
      timer: ask,
      receive(_now, _from, answer) {
        if (answer.add !== add) return;
        add++;
        if (add < requests) ask();
        else effects.push({ kind: 'cancel-timer', timer: 'again' });
      },
    };
  };
}

const counted = (requests: number, seed: string, faults: 'swarm' | 'none' = 'swarm') =>
  simulateMachines({
    nodes: { server, client: clientOf(requests) },
    seed,
    schedules: 200,
    faults,
    without: ['crash', 'crash-at-write'],
    atEnd: { 'each is added once': ({ machine }) => (machine('server')?.count ?? 0) <= requests },
  });

test.each(['a', 'b', 'c', 'd'])('injects faults while the system is active, seed %s', (seed) => {
  expect(counted(5, seed).failure?.check).toBe('each is added once');
});

test.each(['a', 'b', 'c'])('finds a rare message among many with string ids, seed %s', (seed) => {
  type Request = { readonly type: 'read' | 'close'; readonly id: string };
  const client = (): Machine<Request> => {
    const effects: MachineEffect<Request>[] = [{ kind: 'set-timer', timer: 'next', after: 1 }];
    let sent = 0;
    const timer = (): void => {
      const type = sent === 500 ? 'close' : 'read';
      effects.push({ kind: 'send', to: 'store', message: { type, id: `request-${sent++}` } });
      if (sent < 1000) effects.push({ kind: 'set-timer', timer: 'next', after: 10_000 });
    };
    return { effects, timer };
  };
  const store = (): Machine<Request> & { closes: number } => ({
    effects: [],
    closes: 0,
    receive(_now, _from, { type }) {
      if (type === 'close') this.closes++;
    },
  });
  const { failure } = simulateMachines({
    nodes: { client, store },
    seed,
    schedules: 60,
    faults: 'swarm',
    spare: ['client', 'store'],
    atEnd: { 'closed at most once': ({ machine }) => (machine('store')?.closes ?? 0) <= 1 },
  });
  expect(failure?.check).toBe('closed at most once');
});

test('the same system passes without faults', () => {
  const { failure, faults } = counted(5, 'a', 'none');
  expect({ failure, faults }).toEqual({ failure: null, faults: {} });
});

test('the timeline keeps the events after a fault and folds those that repeat', () => {
  const { failure } = counted(60, 'a');
  const timeline = failure?.timeline ?? [];
  expect(timeline.length).toBeLessThan(50);
  const fault = timeline.findIndex(({ node }) => node === 'network');
  expect(timeline.slice(fault, fault + 5).map(({ text }) => text)).toContainEqual(
    expect.stringContaining('receives {add: 0}'),
  );
  expect(timeline).toContainEqual(
    expect.objectContaining({
      node: '…',
      text: expect.stringMatching(/^\d+ events that repeat earlier ones$/),
    }),
  );
});

test('drops a message that is sent at the start', () => {
  const greeter = (): Counter => ({
    effects: [{ kind: 'send', to: 'server', message: { add: 0 } }],
  });
  const { failure } = simulateMachines({
    nodes: { server, greeter },
    seed: 'a',
    schedules: 50,
    faults: 'swarm',
    spare: ['server', 'greeter'],
    eventually: { arrives: ({ machine }) => (machine('server')?.count ?? 0) > 0 },
  });
  expect(failure?.faults).toMatchObject([{ at: 0 }]);
});

test('the timeline shows a delivery without an effect, and a failed write', () => {
  const writer = (): Machine => ({
    effects: [
      { kind: 'send', to: 'deaf', message: 'hello' },
      { kind: 'write', effect: 1, values: { a: 1 } },
    ],
  });
  const { failure } = simulateMachines({
    nodes: { writer, deaf: () => ({ effects: [] }) },
    seed: 'a',
    faults: [{ at: 0, kind: 'disk-full', target: 'writer', until: 1_000_000 }],
    atEnd: { written: ({ disk }) => disk('writer').has('a') },
  });
  expect(failure?.timeline.map(({ text }) => text)).toEqual(
    expect.arrayContaining(['receives "hello" from writer', 'write fails (disk full)']),
  );
});

test('the timeline shows the disk of a restart, and a message that is held', () => {
  const writer = ({ disk }: NodeContext): Machine => ({
    effects: disk.has('a')
      ? []
      : [
          { kind: 'send', to: 'deaf', message: 'hello' },
          { kind: 'write', effect: 1, values: { a: 1 } },
        ],
  });
  const { failure } = simulateMachines({
    nodes: {
      writer,
      deaf: () => ({
        effects: [],
        heard: false,
        receive() {
          this.heard = true;
        },
      }),
    },
    seed: 'a',
    faults: [
      { at: 0, kind: 'hold', target: 'writer->deaf', until: 5_000_000 },
      { at: 1_000_000, kind: 'crash', target: 'writer', disk: 'kept', until: 2_000_000 },
    ],
    always: {
      heard: ({ now, machine, disk }) =>
        now < 1_000_000 ||
        !disk('writer').has('a') ||
        machine('writer') === null ||
        machine('deaf')?.heard === true,
    },
  });
  expect(failure?.timeline.map(({ text }) => text)).toEqual(
    expect.arrayContaining([
      'restarts with the disk {a: 1}',
      'has not received "hello" from writer, sent at 0.000 s',
    ]),
  );
});

test.each([60, 3600])('passes a correct system with a heartbeat and a timer of %d s', (seconds) => {
  const beat = { kind: 'set-timer', timer: 'beat', after: 100_000 } as const;
  const ticker = (): Machine => {
    const effects: MachineEffect[] = [
      beat,
      { kind: 'set-timer', timer: 'clean', after: seconds * 1_000_000 },
    ];
    return { effects, timer: () => effects.push(beat) };
  };
  const options = {
    seed: 'a',
    schedules: 30,
    faults: 'swarm',
    maxEvents: 1000,
    twice: false,
  } as const;
  expect(simulateMachines({ nodes: { ticker }, ...options }).failure).toBeNull();
});

test('storms use groups and kinds of message, and only the faults that are allowed', () => {
  const nodes = ['a', 'b', 'c', 'client'];
  const log = new TriggerLog(new Names(nodes), Infinity);
  log.triggers.push({ kind: 'message', at: 0, node: 'a', peer: 'b', content: { type: 'vote' } });
  log.timers.add(1);
  log.timers.add(100_000);
  const limits = { duration: 1_000_000, diskLatency: 0, timerMax: 60_000_000 };
  const swarm = machineSwarm({
    ...limits,
    seed: 'a',
    nodes,
    spare: ['client'],
    without: ['pause'],
    logOf: () => log,
  });
  const schedules = Array.from({ length: 200 }, () => swarm.next().value.faults);
  const faults = parseSchedule(
    schedules.filter(({ length }) => length > 24).flat(),
    faultSchemaFor(nodes),
  );
  expect(
    faults.filter(
      ({ kind, target, at }) => kind === 'pause' || target === 'client' || at > limits.duration,
    ),
  ).toEqual([]);
  for (const fault of [
    { kind: 'cut', target: 'a<->b,c' },
    { kind: 'hold', message: 'vote' },
    { kind: 'loss', message: 'vote' },
  ])
    expect(faults).toContainEqual(expect.objectContaining(fault));
});

test('a fault outlasts a deadline that sets no timer', () => {
  const client = (): Machine => {
    const effects: MachineEffect[] = [];
    const ping = (): void => {
      effects.push({ kind: 'send', to: 'sessions', message: 'ping' });
      effects.push({ kind: 'set-timer', timer: 'ping', after: 50_000 });
    };
    return { effects, start: ping, timer: ping };
  };
  const sessions = (): Machine => {
    let lastPing = Infinity;
    const receive = (now: number): void => {
      if (now - lastPing > 5_000_000) throw new Error('no such session');
      lastPing = now;
    };
    return { effects: [], receive };
  };
  const { failure } = simulateMachines({
    nodes: { client, sessions },
    seed: 'a',
    schedules: 200,
    faults: 'swarm',
    without: ['clock'],
    twice: false,
  });
  expect(failure?.detail).toContain('no such session');
});
