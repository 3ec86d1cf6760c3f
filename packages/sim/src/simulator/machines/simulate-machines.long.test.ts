// The public function `simulateMachines`: its options, its faults, and how it reports a failure.
import { describe, expect, test } from 'vitest';
import {
  failingIoMachine,
  throwingMachine,
} from '../../../test/simulator/support/throwing-machine.ts';
import type { BaseFault } from '../faults/fault.ts';
import type { Machine, MachineEffect, NodeContext } from './machine.ts';
import { simulateMachines, type MachinesOptions } from './simulate-machines.ts';

type Effect = MachineEffect<{ readonly words: string[] }, string, number>;
type Speaker = Machine<{ readonly words: string[] }, string, number>;

/** Sends a word to `other` every 100 µs, and mutates the previous message while it is in flight. */
function speaker(other: string, word: () => string): () => Speaker {
  return () => {
    const effects: Effect[] = [];
    let words: string[] = [];
    const start = (): void => void effects.push({ kind: 'set-timer', timer: 'tick', after: 100 });
    return {
      effects,
      start,
      timer() {
        words.push('never sent');
        words = [word()];
        effects.push({ kind: 'send', to: other, message: { words } });
        start();
      },
    };
  };
}

function listener(): Speaker & { readonly received: readonly string[] } {
  const effects: Effect[] = [];
  const received: string[] = [];
  return {
    effects,
    received,
    receive: (_now, _from, { words }) => {
      received.push(...words);
      effects.push({ kind: 'output', value: words.join(' ') });
    },
  };
}

const talk = (
  word: () => string,
  more: Partial<Pick<MachinesOptions<never>, 'network' | 'disk'>> & {
    readonly faults?: readonly BaseFault[];
    readonly seed?: string;
  } = {},
) =>
  simulateMachines({
    nodes: { speaker: speaker('listener', word), listener },
    seed: 'talk',
    duration: 10_000,
    timeout: 10_000,
    always: {
      'messages are copied': ({ machine }) =>
        machine('listener')?.received.includes('never sent') !== true,
    },
    eventually: { 'a message arrives': ({ outputs }) => outputs.length > 0 },
    ...more,
  });

describe('simulateMachines', () => {
  test('is deterministic for a seed', () => {
    const hello = (): string => 'hello';
    expect(talk(hello).traceHash).toBe(talk(hello).traceHash);
    expect(talk(hello, { seed: 'another' }).traceHash).not.toBe(talk(hello).traceHash);
    expect(talk(hello).verdict).toBe('passed');
  });

  test('accepts zero jitter and rejects a negative latency', () => {
    const even = { network: { base: 500, jitter: 0 }, disk: { base: 1_000, jitter: 0 } };
    expect(talk(() => 'hello', even).verdict).toBe('passed');
    const odd = { network: { base: -5, jitter: 0 } };
    expect(() => talk(() => 'hello', odd)).toThrow(/network\.base/);
  });

  test('detects state shared between runs and reports the first difference', () => {
    let shared = 0;
    const { failure } = talk(() => `word ${shared++}`);
    expect(failure?.check).toBe('the run is deterministic');
    expect(failure?.detail).toMatch(
      /first run "speaker timer tick .*word \d+.*", second run ".*word \d+/,
    );
  });

  test('detects lazy initialization that affects only the first run', () => {
    let isWarm = false;
    const { failure } = talk(() => (isWarm ? 'warm' : ((isWarm = true), 'cold')));
    expect(failure?.detail).toMatch(/first run "speaker timer tick .*cold.*", second run ".*warm/);
  });

  test.each([
    ['the year', () => String(new Date().getFullYear())],
    ['the hour', () => String(Math.floor(Date.now() / 3_600_000))],
    ['the locale', () => ['z', 'ä'].sort((a, b) => a.localeCompare(b)).join()],
  ])('detects a dependency on %s', (_, say) => {
    expect(talk(say).failure?.detail).toMatch(
      /^first run "speaker timer tick .*", second run "speaker/,
    );
  });

  test('detects nondeterminism that only reaches the disk', () => {
    let written = 0;
    const writer = (): Machine => {
      const effects: MachineEffect[] = [];
      const values = { count: written++ };
      return { effects, start: () => void effects.push({ kind: 'write', effect: 1, values }) };
    };
    const { failure } = simulateMachines({ nodes: { writer }, seed: 'a' });
    expect(failure?.detail).toMatch(/first run "writer starts → writes \{count: \d+\}", second/);
  });

  test('copies a Buffer that is sent or stored', () => {
    const sender = (): Machine => {
      const effects: MachineEffect[] = [];
      const bytes = Buffer.from('said');
      const start = (): void => {
        effects.push({ kind: 'send', to: 'receiver', message: bytes });
        effects.push({ kind: 'write', effect: 1, values: { bytes } });
      };
      return { effects, start, completed: () => void bytes.fill('x') };
    };
    const receiver = (): Machine => {
      const effects: MachineEffect[] = [];
      const receive = (_now: number, _from: string, message: unknown): void =>
        void effects.push({ kind: 'output', value: String(message) });
      return { effects, receive };
    };
    const { verdict } = simulateMachines({
      nodes: { sender, receiver },
      seed: 'a',
      network: { base: 50_000, jitter: 1 },
      eventually: {
        'the message is unchanged': ({ outputs }) => outputs[0]?.value === 'said',
        'the stored value is unchanged': ({ disk }) =>
          String(disk('sender').get('bytes')) === 'said',
      },
    });
    expect(verdict).toBe('passed');
  });

  test('prints bigints in the timeline', () => {
    const counter = (): Machine => {
      const effects: MachineEffect[] = [];
      return { effects, start: () => void effects.push({ kind: 'output', value: 3n }) };
    };
    const { failure } = simulateMachines({
      nodes: { counter },
      seed: 'a',
      always: { 'nothing is counted': ({ outputs }) => outputs.length === 0 },
    });
    expect(failure).toMatchObject({ check: 'nothing is counted' });
    expect(failure?.timeline.map(({ text }) => text)).toContain('starts → outputs 3n');
  });

  test.each([
    [{ schedules: Number.NaN }, /at least 1, got NaN/],
    [{ schedules: 0 }, /got 0/],
    [{ duration: -5 }, /duration must be an integer of at least 1, got -5/],
    [{ nodes: { 'a->b': listener } }, /Invalid node name "a->b"/],
    [{ nodes: {} }, /"nodes" is empty/],
    [{ always: () => true }, /"always" must be an object of functions/],
    [{ atEnd: { done: true } }, /"atEnd" must be an object of functions/],
  ])('rejects the options %j', (options, message) => {
    const untyped: object = { nodes: { listener }, seed: 'a', ...options };
    expect(() => simulateMachines(untyped as MachinesOptions<{}>)).toThrow(message);
  });

  test('detects a nondeterministic timer duration', () => {
    let after = 100;
    const clock = (): Speaker => {
      const effects: Effect[] = [];
      const start = (): void => void effects.push({ kind: 'set-timer', timer: 'tick', after });
      return { effects, start, timer: () => void (after += 1) };
    };
    const { failure } = simulateMachines({ nodes: { clock }, seed: 'timers', duration: 1_000 });
    expect(failure?.check).toBe('the run is deterministic');
    expect(failure?.detail).toBe(
      'first run "clock starts → sets timer tick to 100 µs", second run "clock starts → sets timer tick to 103 µs"',
    );
  });

  const errorOf = (machine: () => unknown): string => {
    // An untyped caller can pass any function.
    const nodes = { odd: machine as () => Machine };
    const { failure } = simulateMachines({ nodes, seed: 'odd', duration: 1_000 });
    expect(failure?.check).toBe('no machine throws');
    expect(failure?.timeline.map(({ node }) => node)).toContain('odd');
    return failure?.detail ?? '';
  };

  test('reports the node and source location of an exception', () => {
    expect(errorOf(throwingMachine)).toMatch(/^odd: boom \(throwing-machine\.ts:\d+:\d+\)$/);
    expect(errorOf(failingIoMachine)).toMatch(/^odd: ENOENT.* \(throwing-machine\.ts:\d+:\d+\)$/);
  });

  test('reports async handlers, invalid machines and unknown effects', () => {
    const fails = async (): Promise<void> => {
      await Promise.reject(new Error('later'));
    };
    expect(errorOf(() => ({ effects: [], start: fails }))).toMatch(
      /^odd: start\(\) returned a promise/,
    );
    expect(errorOf(fails)).toMatch(/^odd: factory\(\) returned a promise/);
    expect(errorOf(() => undefined)).toMatch(/^odd: The factory must return an object/);
    expect(errorOf(() => ({ effects: [{ kind: 'sing' }], start() {} }))).toMatch(
      /^odd: Unknown effect \{"kind":"sing"\}\. Valid kinds: send, /,
    );
  });

  test.each([
    [{ evenutally: {} }, 'Unknown option "evenutally"', 'eventually'],
    [{ spare: ['listner'] }, 'Unknown node "listner" in "spare"', 'listener'],
    [{ without: ['crsh'] }, 'Unknown fault kind "crsh" in "without"', 'crash'],
  ])('suggests a correction for %j', (options, problem, nearest) => {
    const untyped: object = { nodes: { listener }, seed: 'a', ...options };
    expect(() => simulateMachines(untyped as MachinesOptions<{}>)).toThrow(
      expect.objectContaining({
        message: `simulateMachines(): ${problem}`,
        hint: `Did you mean "${nearest}"?`,
      }),
    );
  });

  test('reports a liveness check that times out, and the nodes that are up', () => {
    const cut = { at: 0, kind: 'crash', target: 'speaker', disk: 'kept', until: null } as const;
    const { verdict, failure } = talk(() => 'hello', { faults: [cut] });
    expect(verdict).toBe('no-convergence');
    expect(failure).toMatchObject({ check: 'a message arrives', faults: [cut] });
    expect(failure?.detail).toContain('up: listener');
  });

  test.each<[string, BaseFault]>([
    [
      'unknown kind "corruption". Valid kinds: crash, ',
      { at: 0, kind: 'corruption', target: 'speaker', partition: 0 } as unknown as BaseFault,
    ],
    [
      'unknown node "speeker". Did you mean "speaker"?',
      { at: 0, kind: 'pause', target: 'speeker', until: 1 },
    ],
    ['is not a valid link', { at: 0, kind: 'cut', target: 'speaker->missing', until: 1 }],
    ['"until" must be greater than "at"', { at: 5, kind: 'pause', target: 'speaker', until: 5 }],
  ])('rejects an invalid fault: %s', (message, fault) => {
    expect(() => talk(() => 'hello', { faults: [fault] })).toThrow(message);
    expect(() => talk(() => 'hello', { faults: [fault] })).toThrow(
      expect.objectContaining({ code: 'LISPING_E_FAULTS_FILE' }),
    );
  });

  test.each([
    [
      'Unknown node "missing". Valid nodes: node',
      (): Effect => ({ kind: 'send', to: 'missing', message: { words: [] } }),
    ],
    [
      'an object of class Date',
      (): Effect => ({ kind: 'output', value: new Date(0) as unknown as string }),
    ],
    [
      'a nonnegative integer of microseconds',
      (): Effect => ({ kind: 'set-timer', timer: 't', after: 0.5 }),
    ],
  ])('reports an invalid effect: %s', (message, effect) => {
    const nodes = { node: (): Speaker => ({ effects: [effect()] }) };
    const { failure } = simulateMachines({ nodes, seed: 'a' });
    expect(failure).toMatchObject({ check: 'no machine throws', faults: [] });
    expect(failure?.detail).toContain(message);
  });
});

/** Outputs its disk at every start. Writes one key, and then three keys in a single write. */
function writer({ disk, incarnation }: NodeContext<number>): Speaker {
  const effects: Effect[] = [];
  return {
    effects,
    start() {
      effects.push({ kind: 'output', value: `disk: ${[...disk.entries()].join(' ')}` });
      if (incarnation === 1) effects.push({ kind: 'write', effect: 1, values: { a: 1 } });
    },
    completed(_now, effect) {
      if (effect === 1) effects.push({ kind: 'write', effect: 2, values: { a: 2, b: 2, c: 2 } });
    },
  };
}

/** The disk after the restart. The write in `start` precedes the fault, so it is not counted. */
function diskAfter(fault: BaseFault, seed = 'disk'): string {
  let second = '';
  const { report } = simulateMachines({
    nodes: { node: writer },
    seed,
    faults: [fault],
    atEnd: {
      remembered: ({ outputs }) => {
        second = outputs[1]?.value ?? '';
        return true;
      },
    },
  });
  expect(report).toContain('PASSED');
  return second;
}

describe('after a crash, the disk', () => {
  const at = { at: 1, kind: 'crash-at-write', target: 'node', until: 1_000_000, down: 1 } as const;
  const crash = { at: 1_000_000, kind: 'crash', target: 'node', until: 2_000_000 } as const;

  test('keeps completed writes', () => {
    expect(diskAfter({ ...at, write: 1, when: 'before' })).toBe('disk: a,1');
    expect(diskAfter({ ...at, write: 1, when: 'after' })).toBe('disk: a,2 b,2 c,2');
    expect(diskAfter({ ...crash, disk: 'unsynced-lost' })).toBe('disk: a,2 b,2 c,2');
  });

  test('keeps a proper prefix of a torn write', () => {
    const seeds = Array.from({ length: 20 }, (_, i) => `torn ${i}`);
    const ends = new Set(seeds.map((seed) => diskAfter({ ...at, write: 1, when: 'torn' }, seed)));
    expect(ends).toEqual(new Set(['disk: a,1', 'disk: a,2', 'disk: a,2 b,2']));
  });

  test('loses unsynced writes, or everything if it is wiped', () => {
    const early = { ...crash, at: 1, until: 1_000 };
    expect(diskAfter({ ...early, disk: 'unsynced-lost' })).toBe('disk: ');
    expect(diskAfter({ ...crash, disk: 'wiped' })).toBe('disk: ');
  });
});

/** Issues write, read, write, read on one key without waiting for any result. */
function pipeliner(): Machine<never, string, number> {
  const effects: MachineEffect<never, string, number>[] = [];
  const read = (effect: number): void => void effects.push({ kind: 'read', effect, key: 'n' });
  const write = (n: number): void =>
    void effects.push({ kind: 'write', effect: 10 + n, values: { n } });
  return {
    effects,
    start: () => void effects.push({ kind: 'set-timer', timer: 'go', after: 1_000 }),
    timer() {
      write(1);
      read(1);
      write(2);
      read(2);
    },
    completed(_now, effect, answer) {
      if (answer.kind === 'read')
        effects.push({ kind: 'output', value: `${effect}: ${answer.value}` });
    },
  };
}

describe('the disk completes I/O in order', () => {
  const read = (fault: BaseFault): string[] => {
    let values: string[] = [];
    simulateMachines({
      nodes: { pipeliner },
      seed: 'hasty',
      faults: [fault],
      atEnd: {
        'reads are known': ({ outputs }) => {
          values = outputs.map(({ value }) => value).sort();
          return true;
        },
      },
    });
    return values;
  };

  test('when simultaneous events are reordered', () => {
    const tie = { at: 1, kind: 'tie', target: '*', until: 100_000, grain: 50_000 } as const;
    expect(read({ ...tie, prefer: 'last' })).toEqual(['1: 1', '2: 2']);
    expect(read({ ...tie, prefer: 'shuffled' })).toEqual(['1: 1', '2: 2']);
  });

  test('while the process is paused', () => {
    const pause = { at: 1_100, kind: 'pause', target: 'pipeliner', until: 1_000_000 } as const;
    expect(read(pause)).toEqual(['1: 1', '2: 2']);
  });
});

test('random() supports 52-bit limits and rejects invalid ones', () => {
  const drawn: number[] = [];
  const drawing =
    (limit: number) =>
    (context: NodeContext): Machine => {
      for (let i = 0; i < 100; i++) drawn.push(context.random(limit));
      return { effects: [] };
    };
  const run = (limit: number) => simulateMachines({ nodes: { a: drawing(limit) }, seed: 's' });
  expect(run(2 ** 52).verdict).toBe('passed');
  expect(Math.max(...drawn)).toBeGreaterThan(2 ** 51);
  expect(new Set(drawn).size).toBe(100);
  for (const limit of [0, -1, 1.5, Number.NaN]) {
    expect(run(limit).failure?.check, String(limit)).toBe('no machine throws');
  }
});

test('reports a fault that has no effect', () => {
  const crash = { kind: 'crash', target: 'listener', disk: 'kept' } as const;
  const faults = [
    { ...crash, at: 10, until: 5_000 },
    { ...crash, at: 20, until: 6_000 },
  ];
  const { ineffectiveFaults, report } = talk(() => 'hello', { faults });
  expect(ineffectiveFaults).toBe(1);
  expect(report).toContain('faults    1 × crash, 1 with no effect');
});

test('accepts any clock drift that does not stop the clock', () => {
  const drift = (millionths: number): readonly BaseFault[] => [
    { at: 1, kind: 'clock', target: 'speaker', until: 9_000, offset: 0, drift: millionths },
  ];
  expect(talk(() => 'hello', { faults: drift(100_000) }).verdict).toBe('passed');
  expect(() => talk(() => 'hello', { faults: drift(-1_000_000) })).toThrow(
    /"drift" must be between/,
  );
});
