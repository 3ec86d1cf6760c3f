// Reads the fault file of the first release, which has one fault of each kind that its swarm draws.
import { readFileSync } from 'node:fs';
import { locateStored } from '@lisping/test-support/stored';
import { expect, test } from 'vitest';
import { parseFaults } from '../../src/simulator/cluster/faults/parse.ts';

test('every stored fault is accepted with its values', () => {
  const faults = JSON.parse(readFileSync(locateStored('faults.json'), 'utf8')) as object[];
  expect(parseFaults(faults, 5)).toMatchObject(faults);
});
