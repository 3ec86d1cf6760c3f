// Tests how the swarm divides its schedules, and that some have compound faults.
import { expect, test } from 'vitest';
import { Names } from '../protocol.ts';
import { machineSwarm } from './swarm.ts';
import { TriggerLog } from './triggers.ts';

test('a search begins with series, then takes turns, and later runs mostly storms', () => {
  const nodes = ['a', 'b'];
  const log = new TriggerLog(new Names(nodes), Infinity);
  // The swarm asks for the events of a series' runs, and never for those of a storm.
  const seedsOfSeries = new Set<string>();
  const swarm = machineSwarm({
    seed: 'a',
    nodes,
    spare: [],
    without: [],
    duration: 1_000_000,
    diskLatency: 0,
    timerMax: 60_000_000,
    logOf({ seed }) {
      seedsOfSeries.add(seed);
      return log;
    },
  });
  const seeds = Array.from({ length: 1000 }, () => swarm.next().value.seed);
  const countStorms = (from: number, to: number): number =>
    seeds.slice(from, to).filter((seed) => !seedsOfSeries.has(seed)).length;
  expect(countStorms(0, 10)).toBe(0);
  expect(countStorms(10, 186)).toBe(176 / 2);
  expect(countStorms(0, 1000)).toBeGreaterThan(800);
  // The series do not stop.
  expect(countStorms(900, 1000)).toBeLessThan(100);
});

test("some schedules set back a node's clock for as long as its link is cut", () => {
  const nodes = ['a', 'b', 'c'];
  const log = new TriggerLog(new Names(nodes), Infinity);
  const limits = { duration: 10_000_000, diskLatency: 0, timerMax: 60_000_000 };
  const system = { ...limits, nodes, spare: [], without: [] };
  const swarm = machineSwarm({ ...system, seed: 'a', logOf: () => log });
  const schedules = Array.from({ length: 400 }, () => swarm.next().value.faults);
  const compound = schedules.filter((faults) => {
    const cuts = faults.filter((fault) => fault.kind === 'cut');
    const jumps = faults.filter((fault) => fault.kind === 'clock');
    return jumps.some(({ at, target, offset }) =>
      cuts.some((cut) => cut.at === at && cut.until === at - offset && cut.target.includes(target)),
    );
  });
  expect(compound.length).toBeGreaterThan(10);
});
