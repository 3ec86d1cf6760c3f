// Tests the syntax of a latency, and that the cluster works up to the largest one.
import { expect, test } from 'vitest';
import { clusterOptions } from '../../../test/simulator/support/run-schedule.ts';
import { Network } from '../kernel/network.ts';
import type { SimulationOptions } from '../run/options.ts';
import { simulate } from '../run/simulate.ts';
import { formatLatency, LATENCY_MAX, networkWithLatency, parseLatency } from './latency.ts';

test.each([
  ['50ms', '50ms'],
  ['0ms', '0ms'],
  ['0.07s', '70ms'],
  ['.5ms..0.498s', '0.5ms..498ms'],
  ['20ms..20ms', '20ms'],
])('%s means %s', (text, expected) => {
  expect(formatLatency(parseLatency(text))).toBe(expected);
});

test.each([
  ['50', 'Invalid latency'],
  ['20..80ms', 'Invalid latency'],
  ['-5ms', 'Invalid latency'],
  ['1ms..', 'Invalid latency'],
  ['1ms..2ms..3ms', 'Invalid latency'],
  ['80ms..20ms', 'is reversed'],
  ['499ms', 'timeout of 1 s'],
  ['1ms..2s', 'timeout of 1 s'],
])('%s is refused', (text, message) => {
  expect(() => parseLatency(text)).toThrow(message);
});

test.each([
  ['20ms...80ms', 'has too many dots', '20ms..80ms'],
  ['0ms...80ms', 'has too many dots', '0ms..80ms'],
  ['20ms....80ms', 'has too many dots', '20ms..80ms'],
  ['80ms...20ms', 'is reversed', '20ms..80ms'],
  ['.5ms..0ms', 'is reversed', '0ms..0.5ms'],
])('%s %s, and the hint is %s', (text, message, range) => {
  expect(() => parseLatency(text)).toThrow(
    expect.objectContaining({
      message: expect.stringContaining(message),
      hint: expect.stringContaining(`: ${range}`),
    }),
  );
});

test('messages draw every latency of the range, and no other', () => {
  const network = new Network('seed', networkWithLatency(parseLatency('1ms..1.002ms')));
  const delays = new Set<number>();
  for (let key = 0; key < 100; key++) {
    network.route(0, 1, key, 0);
    delays.add(network.delay);
  }
  expect(delays).toEqual(new Set([1_000, 1_001, 1_002]));
});

function verdictAt(latency: number, overrides: Partial<SimulationOptions> = {}): string {
  const network = networkWithLatency({ minMicroseconds: latency, maxMicroseconds: latency });
  return simulate({ ...clusterOptions('default'), cluster: { network }, ...overrides }).verdict;
}

test('a job succeeds at the largest latency, and not much above it', () => {
  expect(verdictAt(LATENCY_MAX)).toBe('passed');
  expect(verdictAt(LATENCY_MAX + 2_000)).not.toBe('passed');
});

test('a reduce that fetches from many replicas in turn neither stalls nor misses the deadline', () => {
  const manySources = { replicas: 100, splitBytes: 14, reduces: 1, knobs: { fetchesInFlight: 1 } };
  expect(verdictAt(LATENCY_MAX, manySources)).toBe('passed');
});
