// A container holds both a JVM and Node. Extra memory must go to Node, where the job runs.
import { expect, onTestFinished, test, vi } from 'vitest';
import { fitsClient, taskMemory } from './memory.ts';
import { assertNotReserved } from './reserved-properties.ts';

const MAP = 'mapreduce.map.memory.mb';
const NONE = { map: 256, reduce: 256 };

test.each([
  ['splits the default container', {}, NONE, 1226],
  [
    'gives a larger map container to Node',
    { [MAP]: '4096' },
    { map: 3126, reduce: 256 },
    undefined,
  ],
  [
    'respects an explicit JVM heap',
    { [MAP]: '2048', 'mapreduce.map.java.opts': '-Xmx1g' },
    { map: 874, reduce: 256 },
    undefined,
  ],
  [
    'applies the legacy mapred.child.java.opts to maps and reduces',
    { 'mapred.child.java.opts': '-Xmx512m' },
    { map: 362, reduce: 362 },
    undefined,
  ],
  [
    'leaves the JVM room for a large sort buffer',
    { [MAP]: '4096', 'mapreduce.task.io.sort.mb': '1000' },
    { map: 1946, reduce: 256 },
    undefined,
  ],
])('%s', (_when, properties, nodeHeapMb, container) => {
  const memory = taskMemory(new Map(Object.entries(properties)), 8192);
  expect(memory.nodeHeapMb).toEqual(nodeHeapMb);
  expect(memory.properties[MAP]).toBe(container?.toString());
});

test('allows tuning properties and rejects reserved ones', () => {
  const [allowed, reserved] = [
    ['mapreduce.job.reduce.slowstart.completedmaps', 'mapreduce.job.user.classpath.first'],
    [
      'mapreduce.job.reduces',
      'mapreduce.job.map.class',
      'mapreduce.input.fileinputformat.inputdir',
    ],
  ];
  for (const name of allowed) expect(() => assertNotReserved({ [name]: '1' })).not.toThrow();
  for (const name of reserved) expect(() => assertNotReserved({ [name]: '1' })).toThrow(name);
});

test('a client in a container has room for default tasks, but not for large ones', () => {
  const limit = vi.spyOn(process, 'constrainedMemory').mockReturnValue(512 * 2 ** 20);
  onTestFinished(() => limit.mockRestore());
  expect(fitsClient(taskMemory(null, 8192))).toBe(true);
  expect(fitsClient({ nodeHeapMb: { map: 2048, reduce: 2048 }, properties: {} })).toBe(false);
});
