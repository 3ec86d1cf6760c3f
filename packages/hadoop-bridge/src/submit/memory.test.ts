// A container holds both a JVM and Node. Extra memory must go to Node, where the job runs.
import { expect, onTestFinished, test, vi } from 'vitest';
import { flagForMoreMemory, flagsForMoreVirtualMemory } from './diagnose/memory-hints.ts';
import { dataBytesOfTask, fitsClient, taskMemory } from './memory.ts';
import { assertNotReserved } from './reserved-properties.ts';

const MAP = 'mapreduce.map.memory.mb';
const UNCHECKED = { 'yarn.nodemanager.vmem-check-enabled': 'false' };
const ENFORCED = 'yarn.nodemanager.resource.memory.enforced';
const ELASTIC = 'yarn.nodemanager.elastic-memory-control.enabled';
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
  const memory = taskMemory(new Map(Object.entries({ ...UNCHECKED, ...properties })), 8192);
  expect(memory.nodeHeapMb).toEqual(nodeHeapMb);
  expect(memory.properties[MAP]).toBe(container?.toString());
});

test('a very small task gets a JVM heap that holds the sort buffer', () => {
  const { properties } = taskMemory(new Map(Object.entries({ ...UNCHECKED, [MAP]: '128' })), 8192);
  expect(properties['mapreduce.map.java.opts']).toBe('-Xmx200m');
});

test('the flags for more memory give the gain to Node, also in a small task', () => {
  const plan = (properties: Record<string, string>) =>
    taskMemory(new Map(Object.entries({ ...UNCHECKED, ...properties })), 8192);
  const OPTIONS = 'mapreduce.map.java.opts';
  const small = plan({ [MAP]: '256', [OPTIONS]: '-Da=b' });
  expect(flagForMoreMemory(small.containers.map)).toBe(
    `--property ${MAP}=1222 --property '${OPTIONS}=-Da=b -Xmx205m'`,
  );
  const larger = plan({ [MAP]: '1222', [OPTIONS]: '-Da=b -Xmx205m' });
  expect(larger.nodeHeapMb.map - small.nodeHeapMb.map).toBe(1222 - small.containers.map.sizeMb);
  expect(flagForMoreMemory(plan({}).containers.map)).toBe(`--property ${MAP}=2452`);
});

test.each([
  // The JVM takes 150 MB more than its heap, and Node needs 128 MB.
  ['-Xmx746m', 8192, 128, undefined],
  ['-Xmx747m', 8192, 256, '1153'],
  ['-Xmx747m', 1100, 203, '1100'],
  ['-Xmx2g', 1100, 128, '1100'],
  ['-Xmx2g -Xmx524288K', 8192, 362, undefined],
  [`-Xmx${2 ** 29}`, 8192, 362, undefined],
])('with %s and containers of at most %i MB, Node gets %i MB', (options, max, heap, container) => {
  const site = { 'mapred.child.java.opts': '-Xmx1m', 'mapreduce.map.java.opts': options };
  const { nodeHeapMb, properties } = taskMemory(
    new Map(Object.entries({ ...UNCHECKED, ...site })),
    max,
  );
  expect(nodeHeapMb.map).toBe(heap);
  const master = max < 1536 ? String(max) : undefined;
  expect(properties).toEqual({ [MAP]: container, 'yarn.app.mapreduce.am.resource.mb': master });
});

test("takes Hadoop's -1 for the default size, and rejects a size with a unit", () => {
  expect(taskMemory(new Map([[MAP, ' -1 ']]), 8192)).toEqual(taskMemory(null, 8192));
  expect(() => taskMemory(new Map([[MAP, '2g']]), 8192)).toThrow('must be an integer');
});

test("a task's data must fit the smaller heap", () => {
  const bytesOf = (map: number, reduce: number): number =>
    dataBytesOfTask({ nodeHeapMb: { map, reduce } });
  expect([bytesOf(256, 4096), bytesOf(4096, 256)]).toEqual([bytesOf(256, 256), bytesOf(256, 256)]);
});

test('allows tuning properties, and rejects those that define the job', () => {
  const allowed = `job.reduce.slowstart.completedmaps job.user.classpath.first map.output.compress
    input.fileinputformat.list-status.num-threads`;
  const reserved = `framework.name job.name job.user.name job.queuename job.dir job.maps job.reduces job.cache.files
    job.output.key.class job.inputformat.class job.outputformat.class job.map.class job.reduce.class job.ubertask.enable
    input.fileinputformat.inputdir output.fileoutputformat.compress map.output.key.class map.output.value.class
    partition.keypartitioner.options map.failures.maxpercent reduce.failures.maxpercent`;
  const namesIn = (list: string): string[] => list.split(/\s+/).map((name) => `mapreduce.${name}`);
  const others = ['stream.map.output', 'mapred.mapper.class', 'textinputformat.record.delimiter'];
  for (const name of namesIn(allowed))
    expect(() => assertNotReserved({ [name]: '1' })).not.toThrow();
  for (const name of [...namesIn(reserved), ...others])
    expect(() => assertNotReserved({ [name]: '1' })).toThrow(name);
});

test('a client in a container has room for default tasks, but not for large ones', () => {
  const limit = vi.spyOn(process, 'constrainedMemory').mockReturnValue(512 * 2 ** 20);
  onTestFinished(() => limit.mockRestore());
  expect(fitsClient(taskMemory(null, 8192))).toBe(true);
  expect(fitsClient({ nodeHeapMb: { map: 2048, reduce: 2048 } })).toBe(false);
});

test.each([
  ['an unknown configuration', {}, true, 2503],
  ['the defaults of Hadoop 3.1', { [ENFORCED]: 'true' }, true, 2503],
  ['the defaults of Hadoop 3.3', { [ENFORCED]: 'true', [ELASTIC]: 'false' }, false, 1226],
  ['polling', { [ENFORCED]: 'false', [ELASTIC]: 'false' }, true, 2503],
  ['a high ratio', { 'yarn.nodemanager.vmem-pmem-ratio': '5' }, true, 1226],
  ['no check', UNCHECKED, false, 1226],
])('fits virtual memory to %s', (_, site, isLimited, sizeMb) => {
  const { nodeFlags, nodeHeapMb, properties } = taskMemory(new Map(Object.entries(site)), 8192);
  expect([properties[MAP], nodeHeapMb]).toEqual([String(sizeMb), NONE]);
  expect(nodeFlags.map.includes('--disable-wasm-trap-handler')).toBe(isLimited);
  expect('yarn.app.mapreduce.am.admin-command-opts' in properties).toBe(isLimited);
});

test('extends a list of variables without expanding it', () => {
  const name = 'mapreduce.map.env';
  const { properties } = taskMemory(new Map([[name, 'A=secret']]), 8192, { [name]: 'A=${env.A}' });
  expect(properties[name]).toMatch(/^A=\$\{env\.A\},GLIBC_TUNABLES=/);
});

test.each([
  ['was expected', {}, 7 * 1024],
  ['was not expected', UNCHECKED, 5256],
])('the hint for a limit on virtual memory that %s gives enough of it', (_, site, neededMb) => {
  const configuration = new Map(Object.entries(site));
  const report = '335.1 MB of 3 GB physical memory used; 7 GB of 6.3 GB virtual memory used';
  const flags = flagsForMoreVirtualMemory(taskMemory(configuration, 8192).containers.map, report);
  for (const [, name = '', value = ''] of flags.matchAll(/(\S+)=(\S+)/g))
    configuration.set(name, value);
  expect(2.1 * taskMemory(configuration, 8192).containers.map.sizeMb).toBeGreaterThan(neededMb);
});

test('the size that a user has chosen for the application master is kept', () => {
  const site = new Map([['yarn.app.mapreduce.am.resource.mb', '4096']]);
  expect(taskMemory(site, 2048).containers.master.sizeMb).toBe(4096);
});
