// Machines that throw. They live outside src/, because errors from there get no source location.
import { opendirSync } from 'node:fs';
import type { Machine } from '../../../src/simulator/machines/machine.ts';

export function throwingMachine(): Machine {
  return {
    effects: [],
    start() {
      throw new Error('boom');
    },
  };
}

/** Makes Node itself throw, several frames below the user's code. */
export function failingIoMachine(): Machine {
  return { effects: [], start: () => void opendirSync('/nowhere/at/all') };
}
