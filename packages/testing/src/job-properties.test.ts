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
  const { counterexample } = failedProperty(testProperties(options, { pass: 0 }).properties) ?? {};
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
  const { verdict, checks } = withProperties(
    simulate(options),
    testProperties(options, { pass: 0 }).properties,
  );
  expect(verdict).toBe('failed');
  expect(checks.filter(({ ok }) => !ok).map(({ name }) => name)).toEqual(['value-order']);
});

const numbers = (count: number): string =>
  Array.from({ length: count }, (_, number) => `${number}\n`).join('');

test('samples a decompressed input that is still named like a compressed one', () => {
  const identity = job({ map: (line: string, emit) => emit(line) });
  const inputs = [{ path: 'in.gz', bytes: Buffer.from(numbers(6000)), compressedSize: 100 }];
  const { sample } = testProperties(
    { ...optionsFor(identity, ''), inputs, reduces: 0 },
    { pass: 1 },
  );
  expect(sample).toEqual({ pass: 1, records: 5000 });
});

test('reads the header of a CSV file for each window of the scan', () => {
  const firstOfTail = job({
    input: csv({ header: true, quotedNewlines: false }),
    map: (row, emit: Emit<string, number>) =>
      Number(row['n']) > 110_000 ? emit('tail', Number(row['n'])) : undefined,
    reduce: (key, [first], emit) => emit(key, first),
  });
  const tested = testProperties(optionsFor(firstOfTail, `n\n${numbers(120_000)}`), { pass: 0 });
  expect(tested.sample).toBeDefined();
  expect(failedProperty(tested.properties)?.name).toBe('value-order');
});

test('tests the whole input if the job emits nothing on the sample', () => {
  const rare = job({
    map: (line: string, emit: Emit<string, string>) =>
      line.length > 1000 ? emit('long', line) : undefined,
    reduce: (key, [line], emit) => emit(key, line),
  });
  // The scan ends after 16 MiB of a file that cannot be split.
  const text = `${'x'.repeat(999)}\n`.repeat(18_000) + `${'a'.repeat(1001)}\n${'b'.repeat(1001)}\n`;
  const inputs = [{ path: 'in.gz', bytes: Buffer.from(text), compressedSize: 100 }];
  const tested = testProperties({ ...optionsFor(rare, ''), inputs }, { pass: 0 });
  expect(tested.sample).toBeUndefined();
  expect(failedProperty(tested.properties)?.name).toBe('value-order');
});
