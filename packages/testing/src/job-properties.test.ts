import { writeFileSync } from 'node:fs';
import { devNull } from 'node:os';
import { job, type AnyJob, type Emit } from '@lisping/core';
import { csv } from '@lisping/formats';
import { simulate, type SimulationOptions } from '@lisping/sim';
import { expect, test } from 'vitest';
import { failedProperty, inputsOf, testProperties, withProperties } from './job-properties.ts';

function optionsFor(subject: AnyJob, text: string): SimulationOptions {
  return {
    job: subject,
    jobName: 'job',
    inputs: [{ path: 'in', bytes: Buffer.from(text) }],
    replicas: 1,
    slots: 2,
    failRate: 0,
    reduces: 1,
    splitBytes: 1000,
    seed: 's',
    schedules: 1,
    keepGoing: false,
    faults: null,
    parameters: {},
    memo: true,
  };
}

test('cuts a counterexample out of a CSV file, with its header and its line breaks', () => {
  const firstPrice = job({
    input: csv({ header: true }),
    map: (row, emit: Emit<string, string>) => emit(row['country'] ?? '', row['price'] ?? ''),
    reduce: (country, [price], emit) => emit(country, price),
  });
  const options = optionsFor(firstPrice, 'country,price\nFR,1\n"D\nE",2\nIT,3\n"D\nE",4');
  const { counterexample } = failedProperty(testProperties(options, 0)) ?? {};
  const inputs = inputsOf(counterexample ?? expect.unreachable('no property failed'), options);
  expect(inputs.map(({ bytes }) => Buffer.from(bytes).toString())).toEqual([
    'country,price\n"D\nE",2\n"D\nE",4',
  ]);
});

test('a side effect does not hide a failing property', () => {
  const logging = job({
    map(line: string, emit: Emit<string, string>) {
      writeFileSync(devNull, line);
      emit('first', line);
    },
    reduce: (key, [line], emit) => emit(key, line),
  });
  const options = optionsFor(logging, 'a\nb\n');
  const { verdict, checks } = withProperties(simulate(options), testProperties(options, 0));
  expect(verdict).toBe('failed');
  expect(checks.filter(({ ok }) => !ok).map(({ name }) => name)).toEqual(['value-order']);
});
