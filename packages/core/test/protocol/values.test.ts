// The protocol's pure helpers: identities, digests, lists and the derived configuration.
import { expect, test } from 'vitest';
import {
  attemptElement,
  checksumsDigest,
  DEFAULT_TIMING,
  indexOfAttempt,
  jobHash,
  LIVE_SHUFFLE_TIMEOUT,
  partsDigest,
  sameAttempt,
  timingForLease,
  versionElement,
} from '../../src/protocol/index.ts';
import { withItem, without } from '../../src/protocol/lists.ts';
import { JobList } from '../../src/protocol/primary/job-list.ts';
import { attempt, neighborsOf } from './support/fixtures.ts';

function expectDistinct(values: readonly number[]): void {
  expect(new Set(values).size).toBe(values.length);
}

test('attempts that differ in one field are different, also in a digest', () => {
  const name = 'map-1/3.0';
  const all = [...neighborsOf(name), name].map(attempt);
  expect(all.filter((other) => sameAttempt(other, attempt(name)))).toEqual([attempt(name)]);
  expect(indexOfAttempt(attempt(name), all)).toBe(5);
  expectDistinct(all.map((each) => attemptElement(each, jobHash(each.job))));
});

test('a digest depends on every bit of each value, and on their order', () => {
  const lists = [[], [0], [0, 0], [1, 2], [2, 1], [1, 3], [1 + 2 ** 32, 2], [1, 2 + 2 ** 52]];
  expectDistinct(lists.map(checksumsDigest));
  const parts = [
    { length: 1, checksum: 2 },
    { length: 1, checksum: 3 },
    { length: 2, checksum: 2 },
  ];
  expectDistinct([...parts.map((part) => [part]), parts, parts.toReversed()].map(partsDigest));
  expectDistinct([0, 1, 2].flatMap((map) => [1, 2].map((version) => versionElement(map, version))));
});

test('the list helpers copy, and keep the order', () => {
  for (const list of [[], [0], [0, 1], [0, 1, 2]].map((each) => Object.freeze(each))) {
    expect(withItem(list, 9)).toEqual([...list, 9]);
    for (const item of [0, 1, 2])
      expect(without(list, item)).toEqual(list.filter((n) => n !== item));
  }
});

test('a job list stays in submission order', () => {
  const list = new JobList<{ order: number }>();
  for (const order of [3, 1, 5, 2, 4]) list.add({ order });
  for (const order of [1, 4]) list.remove({ order });
  expect(list.jobs.map(({ order }) => order)).toEqual([2, 3, 5]);
});

test.each([
  { lease: 1_500_000, interval: 500_000, suspectTimeout: 1_250_000, expiryTimeout: 2_000_000 },
  { lease: 30_000_000, interval: 1_000_000, suspectTimeout: 25_000_000, expiryTimeout: 40_000_000 },
])(
  'the timeouts follow a lease of $lease, but heartbeats do not slow down',
  ({ lease, interval, ...timeouts }) => {
    expect(timingForLease(lease)).toEqual({
      ...DEFAULT_TIMING,
      ...timeouts,
      leaseDuration: lease,
      heartbeatInterval: interval,
      tickInterval: interval,
      clientPollInterval: 500_000,
      shuffleTimeout: LIVE_SHUFFLE_TIMEOUT,
    });
  },
);
