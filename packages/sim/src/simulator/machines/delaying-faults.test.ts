import { expect, test } from 'vitest';
import type { BaseFault } from '../faults/fault.ts';
import type { Machine, MachineEffect, NodeContext } from './machine.ts';
import { simulateMachines } from './simulate-machines.ts';

/** Sends its number of attempts every 700 ms. */
function client(): Machine {
  const effects: MachineEffect[] = [];
  let attempt = 0;
  const send = (): void => {
    effects.push({ kind: 'send', to: 'server', message: ++attempt });
    if (attempt < 9) effects.push({ kind: 'set-timer', timer: 'retry', after: 700_000 });
  };
  return { effects, start: send, timer: send };
}

/** Takes the first request, and reports it as open from 300 ms to 310 ms later. */
function server({ incarnation }: NodeContext): Machine {
  const effects: MachineEffect[] = [];
  let first: unknown = null;
  return {
    effects,
    start() {
      if (incarnation > 1) effects.push({ kind: 'output', value: 'restarted' });
    },
    receive(_now, _from, attempt) {
      if (first !== null) return;
      first = attempt;
      effects.push({ kind: 'set-timer', timer: 'open', after: 300_000 });
      effects.push({ kind: 'set-timer', timer: 'closed', after: 310_000 });
    },
    timer(_now, timer) {
      effects.push({ kind: 'output', value: `${timer} ${String(first)}` });
    },
  };
}

/** Returns the kinds of the faults that remain, if a crash after such an output is the failure. */
function shrink(output: RegExp): string[] | undefined {
  // The retry comes at 3.5 s, so the delay is neither the length of the cut nor that of the gap.
  const faults: BaseFault[] = [
    { at: 0, kind: 'cut', target: 'client->server', until: 3_100_000 },
    { at: 3_805_000, kind: 'crash', target: 'server', until: 3_900_000, disk: 'kept' },
  ];
  const { failure } = simulateMachines({
    nodes: { client, server },
    seed: 'a',
    faults,
    always: {
      'no open request is lost': ({ outputs }) =>
        outputs[1]?.value !== 'restarted' || !output.test(String(outputs[0]?.value)),
    },
  });
  return failure?.faults.map(({ kind }) => kind);
}

test('the shrinker removes a fault that only delays another', () => {
  expect(shrink(/^open/)).toEqual(['crash']);
});

test('the shrinker keeps a delay that the failure needs', () => {
  expect(shrink(/^open 6/)).toEqual(['cut', 'crash']);
});
