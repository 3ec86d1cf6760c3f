// The swarm must hit every coverage mark. A passing check says nothing about a situation that
// never arose.
import { job, sum } from '@lisping/core';
import { timingForLease } from '@lisping/core/protocol';
import { expect, test } from 'vitest';
import { Marks, MARKS, noMarks } from '@lisping/test-support/marks';
import { SCENARIOS } from '../../../src/simulator/search/swarm/scenarios/index.ts';
import { swarmFaults } from '../../../src/simulator/search/swarm/swarm.ts';
import { simulate } from '../../../src/simulator/run/simulate.ts';
import { clusterOptions } from '../support/run-schedule.ts';

const wordCount = job({
  name: 'word-count',
  map(line: string, emit) {
    for (const word of line.split(' ')) emit(word, 1);
  },
  combine: sum,
  reduce(word, counts, emit) {
    emit(word, sum(counts));
  },
});

test('the swarm hits every mark within 1,000 schedules', () => {
  const lines = Array.from({ length: 40 }, (_, i) => `a word ${i % 7} and ${i % 5} others`);
  const counts = noMarks();
  const missing = (): string[] => MARKS.filter((mark) => counts[mark] === 0);
  const replicas = 4;
  simulate({
    job: wordCount,
    jobName: 'word-count',
    inputs: [{ path: 'text', bytes: new Uint8Array(Buffer.from(lines.join('\n'))) }],
    replicas,
    slots: 2,
    failRate: 0,
    reduces: 3,
    splitBytes: 150,
    seed: 'marks',
    schedules: 1000,
    keepGoing: true,
    faults: swarmFaults,
    parameters: {},
    memo: true,
    taskTimeoutMs: Infinity,
    observe: () => [new Marks(counts)],
    onSchedule: () => missing().length > 0,
  });
  expect(missing()).toEqual([]);
});

test('every scenario occurs, and has a unique name', () => {
  const seen = new Set<string>();
  simulate({
    ...clusterOptions('default'),
    faults: (_seed, options) => {
      // Some scenarios need a live cluster's timing, and snapshots of several pages.
      const live = { ...options, timing: { ...timingForLease(10_000_000), pageSize: 1 } };
      for (let i = 0; i < 1000; i++) {
        const setting = i % 4 === 0 ? live : options;
        swarmFaults(`seed ${i}`, { ...setting, onScenario: (name) => seen.add(name) });
      }
      return [];
    },
  });
  expect([...seen].sort()).toEqual(
    [...SCENARIOS.map(({ name }) => name), 'compound-fault', 'report-races', 'storm'].sort(),
  );
});

test('a retry does not count as a speculative attempt', () => {
  const countWins = (noSpeculation: true | undefined): number => {
    const counts = noMarks();
    simulate({
      ...clusterOptions('default'),
      faults: [
        { kind: 'slow', target: 'replica-0', at: 1_000_000, until: 200_000_000, factor: 10 },
        { kind: 'cut', target: 'replica-1<->*', at: 2_000_000, until: 9_000_000 },
      ],
      knobs: { noSpeculation },
      observe: () => [new Marks(counts)],
    });
    return counts['speculative attempt won'];
  };
  expect(countWins(true)).toBe(0);
  expect(countWins(undefined)).toBeGreaterThan(0);
});
