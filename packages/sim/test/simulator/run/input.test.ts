// How the simulator feeds input to a job: empty input, line endings and mutable records.
import { type AnyJob, type Emit, job, sum } from '@lisping/core';
import { bytes } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { CLUSTERS, optionsFor } from '@lisping/test-support/clusters';
import type { SimulationOptions } from '../../../src/simulator/run/options.ts';
import { simulate } from '../../../src/simulator/run/simulate.ts';
import { swarmKnobs } from '../../../src/simulator/search/swarm/swarm-knobs.ts';
import { swarmFaults } from '../../../src/simulator/search/swarm/swarm.ts';

const defaults = optionsFor(CLUSTERS[0]!);

function failedChecks(reader: AnyJob, text: Buffer, more: Partial<SimulationOptions> = {}) {
  const inputs = [{ path: 'in.txt', bytes: text }];
  const { checks } = simulate({ ...defaults, job: reader, inputs, ...more });
  return checks.filter(({ ok }) => !ok).map(({ name }) => name);
}

// There are no maps, and with 0 reduces no tasks at all, so no task report can complete the job.
test.each([0, 3])('a job with no input and %i reduces finishes under any faults', (reduces) => {
  const count = caseCount(100, { quick: 5 });
  const { verdict, schedules } = simulate({
    ...defaults,
    inputs: [],
    reduces,
    schedules: count,
    faults: swarmFaults,
    knobs: swarmKnobs,
  });
  expect([verdict, schedules]).toEqual(['passed', count]);
});

test('the oracle assigns a line after a lone CR to the same split as the engine', () => {
  const measuring = job({
    input: bytes(),
    map: (line, emit: Emit<string, number>) => emit('read', line.length),
  });
  const text = Buffer.from('hello\rx\n');
  expect(failedChecks(measuring, text, { splitBytes: 4, reduces: 0 })).toEqual([]);
});

test('a map may overwrite its record', () => {
  const text = 'some words\nand more\n'.repeat(20);
  const buffer = Buffer.from(text);
  const overwriting = job({
    input: bytes(),
    map(record, emit: Emit<string, number>) {
      for (const letter of Buffer.from(record).toString()) emit(letter, 1);
      record.fill(0x78);
    },
    reduce: (letter, counts, emit) => emit(letter, sum(counts)),
  });
  const crashes = { memo: false, failRate: 0.5, faults: null, schedules: 3 };
  expect(failedChecks(overwriting, buffer, crashes)).toEqual([]);
  expect(buffer.toString()).toBe(text);
});
