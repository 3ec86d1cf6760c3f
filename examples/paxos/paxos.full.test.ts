// The simulator must find each bug, and none in the correct protocol.
import { expect, test } from 'vitest';
import { BUGS } from './paxos.ts';
import { simulatePaxos } from './simulation.ts';

test.each(BUGS)('finds the bug %s', (bug) => {
  expect(simulatePaxos(bug, 'paxos', 20_000).failure?.check).toBe('only one value is chosen');
});

test('the correct protocol passes', () => {
  expect(simulatePaxos('none', 'paxos', 200).verdict).toBe('passed');
});
