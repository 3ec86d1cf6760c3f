// The sizes of containers on a cluster with a single node, and when no task can run there.
import { expect, test } from 'vitest';
import { flagsForMoreVirtualMemory } from './diagnose/memory-hints.ts';
import type { Properties } from './http/job-xml.ts';
import { planMemory } from './room.ts';

const MAP = 'mapreduce.map.memory.mb';
const MASTER = 'yarn.app.mapreduce.am.resource.mb';
const MASTER_OPTIONS = 'yarn.app.mapreduce.am.command-opts';
const UNCHECKED = { 'yarn.nodemanager.vmem-check-enabled': 'false' };

function plan(memoryMb: number, properties: Properties, isCertain = true) {
  const node = { memoryMb, minimumMb: 1024, incrementMb: 1024, maximumMb: Infinity, isCertain };
  const configuration = new Map(Object.entries(properties));
  return planMemory({ configuration, containerMax: memoryMb, written: {}, node });
}

function parseFlags(hint: string): Properties {
  const flags = [...hint.matchAll(/--property (?:'(\S+?)=([^']+)'|(\S+?)=([\w-]+))/g)];
  return Object.fromEntries(flags.map((flag) => [flag[1] ?? flag[3], flag[2] ?? flag[4]]));
}

test.each([
  [3072, UNCHECKED, 1024, 618],
  [4096, UNCHECKED, 1226, 820],
  [3072, {}, 1024, 200],
  [5119, {}, 2048, 200],
  [5120, {}, 2503, 820],
  [3072, { 'mapreduce.task.io.sort.mb': '300' }, 1024, 600],
])('on %i MB with %j, a task has %i MB and a JVM heap of %i MB', (nodeMb, site, sizeMb, heapMb) => {
  const { containers, properties, nodeHeapMb, findShortage } = plan(nodeMb, site);
  expect([containers.map.sizeMb, containers.reduce.sizeMb]).toEqual([sizeMb, sizeMb]);
  expect(properties['mapreduce.map.java.opts']).toContain(`-Xmx${heapMb}m`);
  expect(nodeHeapMb.map).toBe(256);
  expect(findShortage(['map', 'reduce'])).toBeNull();
});

test("Node's heap shrinks if the user has chosen that of the JVM", () => {
  const memory = plan(3072, { ...UNCHECKED, 'mapreduce.map.java.opts': '-Xmx800m' });
  expect([memory.containers.map.sizeMb, memory.nodeHeapMb.map]).toEqual([1024, 128]);
});

test.each<[number, Properties, Properties]>([
  [2048, UNCHECKED, { [MASTER]: '1024' }],
  [3072, { ...UNCHECKED, [MAP]: '2048' }, { [MASTER]: '1024' }],
  [3072, { [MAP]: '3072' }, { [MAP]: '1024' }],
  [
    3072,
    { [MAP]: '3072', 'mapreduce.map.java.opts': '-Xmx2458m' },
    { [MAP]: '1024', 'mapreduce.map.java.opts': '-Xmx512m' },
  ],
  [
    2048,
    { ...UNCHECKED, [MASTER]: '2048', [MASTER_OPTIONS]: '-Xmx1638m' },
    { [MASTER]: '1024', [MASTER_OPTIONS]: '-Xmx700m' },
  ],
  [2048, { ...UNCHECKED, [MAP]: '2048' }, { [MASTER]: '1024', [MAP]: '1024' }],
  [
    2048,
    { [MASTER_OPTIONS]: '-Xmx1g -Da=b' },
    { [MASTER]: '1024', [MASTER_OPTIONS]: '-Da=b -Xmx700m' },
  ],
])('on %i MB, refuses %j, and accepts it with %j', (nodeMb, site, flags) => {
  const { hint } = plan(nodeMb, site).findShortage(['map']) ?? expect.unreachable();
  expect(parseFlags(hint)).toEqual(flags);
  expect(plan(nodeMb, { ...site, ...flags }).findShortage(['map'])).toBeNull();
});

test('suggests no flag if none would help', () => {
  expect(plan(1024, UNCHECKED).findShortage(['map'])?.hint).toMatch(
    /^Add a node, or raise .*\d\.$/,
  );
});

test('refuses only the kind of task that does not fit, and only if the figures are certain', () => {
  const site = { 'mapreduce.reduce.memory.mb': '2000' };
  expect(plan(3072, site).findShortage(['map', 'reduce'])?.message).toMatch(
    /reduce task .* 2048 MB and 2048 MB, .* 3072 MB/,
  );
  expect(plan(3072, site).findShortage(['map'])).toBeNull();
  expect(plan(3072, site, false).findShortage(['map', 'reduce'])).toBeNull();
});

test('the hint for virtual memory makes room for a larger task, or asks for a larger node', () => {
  const flags = parseFlags(flagsForMoreVirtualMemory(plan(3072, {}).containers.map, ''));
  const { map } = plan(3072, flags).containers;
  expect(map.sizeMb).toBe(2048);
  expect(flagsForMoreVirtualMemory(map, '')).toContain('resource.memory-mb from 3072');
});
