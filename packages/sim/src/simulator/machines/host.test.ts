import { expect, test } from 'vitest';
import type { BaseFault } from '../faults/fault.ts';
import type { Machine, MachineEffect } from './machine.ts';
import type { MachinesResult } from './report.ts';
import { simulateMachines } from './simulate-machines.ts';

/** Sends a list, from which the receiver takes the item. The check expects `intact` full lists. */
function simulate(faults: readonly BaseFault[], intact: number): MachinesResult {
  const sender = (): Machine => ({ effects: [{ kind: 'send', to: 'receiver', message: [1] }] });
  const receiver = (): Machine<number[]> => {
    const effects: MachineEffect<number[]>[] = [];
    return {
      effects,
      receive(_now, _from, list) {
        effects.push({ kind: 'output', value: list.pop() });
      },
    };
  };
  return simulateMachines({
    nodes: { sender, receiver },
    seed: 'a',
    faults,
    twice: false,
    atEnd: {
      'all are intact': ({ outputs }) =>
        outputs.filter(({ value }) => value === 1).length === intact,
    },
  });
}

test('a receiver that changes a message does not change its duplicate', () => {
  const fault = { at: 0, kind: 'duplication', target: '*->*', until: 9, perMille: 1000 } as const;
  expect(simulate([fault], 2).verdict).toBe('passed');
});

test('a receiver that changes a message does not change the timeline', () => {
  const lines = simulate([], 0).failure?.timeline.map(({ text }) => text);
  expect(lines).toContain('receives [1] from sender → outputs 1');
});
