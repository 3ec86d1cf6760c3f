// The size of a container under its classic name, and under the names of Hadoop 3.
import { describe, expect, test } from 'vitest';
import { readClusterConfig } from './cluster-config.ts';
import { readSize } from './container-sizes.ts';
import { flagForMoreMemory } from './diagnose/memory-hints.ts';
import type { Properties } from './http/job-xml.ts';
import { resolveJobConfiguration } from './job-configuration.ts';
import { taskMemory } from './memory.ts';
import { planMemory } from './room.ts';
import { checkMemory } from './yarn-checks.ts';

const CLASSIC = 'mapreduce.map.memory.mb';
const RESOURCE = 'mapreduce.map.resource.memory-mb';
const SHORT = 'mapreduce.map.resource.memory';
const MASTER = 'yarn.app.mapreduce.am.resource.memory-mb';

function configure(site: Properties, properties: Properties = {}) {
  const remote = new Map(
    Object.entries({ 'yarn.nodemanager.vmem-check-enabled': 'false', ...site }),
  );
  const options = { resourceManager: null, properties, environment: {} };
  return resolveJobConfiguration(remote, options).configuration;
}

function parseFlags(text: string): Properties {
  const flags = [...text.matchAll(/--property (\S+)=(\d+)/g)];
  return Object.fromEntries(flags.map(([, name = '', value = '']) => [name, value]));
}

test.each([
  ['768', 768],
  ['768Mi', 768],
  ['2 Gi', 2048],
  ['2G', 1907],
  ['512M', 488],
  ['1048576Ki', 1024],
])('%s is %i MB', (value, sizeMb) => {
  expect(readSize(configure({ [RESOURCE]: value }), 'map')).toBe(sizeMb);
});

test.each(['2g', '2GB', '1.5Gi', '-1', ''])('"%s" is refused, as by Hadoop', (value) => {
  expect(() => readSize(configure({ [RESOURCE]: value }), 'map')).toThrow(RESOURCE);
});

test.each<[string, Properties, Properties, number]>([
  [
    "a site's resource name over its classic one",
    { [CLASSIC]: '4096', [RESOURCE]: '2048' },
    {},
    2048,
  ],
  ['the short spelling', { [CLASSIC]: '4096', [SHORT]: '2Gi' }, {}, 2048],
  [
    "a classic flag over the site's resource name",
    { [SHORT]: '2048' },
    { [CLASSIC]: '3072' },
    3072,
  ],
  ['a resource flag over a classic flag', {}, { [CLASSIC]: '4096', [RESOURCE]: '2048' }, 2048],
  ['an enlarged size', { [RESOURCE]: '1024' }, {}, 1226],
])('a job gets %s under both names', (_, site, flags, sizeMb) => {
  const { containers, properties } = taskMemory(configure(site, flags), 8192);
  expect(containers.map.sizeMb).toBe(sizeMb);
  const written = Object.entries(properties).filter(
    ([name]) => name.includes('map.') && name.includes('memory'),
  );
  expect(Object.fromEntries(written)).toEqual({
    [CLASSIC]: `${sizeMb}`,
    [SHORT in site ? SHORT : RESOURCE]: `${sizeMb}`,
  });
});

test('two spellings of a resource name are refused, as by Hadoop', () => {
  expect(() => configure({}, { [RESOURCE]: '600', [SHORT]: '512' })).toThrow('only one of');
});

test('the master of a submission over HTTP has the size of its resource name', () => {
  const configuration = configure({ 'yarn.app.mapreduce.am.resource.mb': '1536', [MASTER]: '512' });
  expect(readClusterConfig(configuration, 'http://rm:8088').masterMemoryMb).toBe(512);
});

describe.each<[string, (sizes: Properties) => [Properties, Properties]]>([
  ["the site's files", (sizes) => [sizes, {}]],
  ['flags', (sizes) => [{}, sizes]],
])('if %s have resource names, the flags of a hint take effect', (_, place) => {
  /**
   * Returns the configuration with these sizes, to which the user has added the flags of a hint.
   */
  const withHint = (sizes: Properties, hint = '') => {
    const [site, flags] = place(sizes);
    return configure(site, { ...flags, ...parseFlags(hint) });
  };

  test('for more memory', () => {
    const sizes = { [RESOURCE]: '2048' };
    const hint = flagForMoreMemory(taskMemory(withHint(sizes), 8192).containers.map);
    expect(taskMemory(withHint(sizes, hint), 8192).properties[RESOURCE]).toBe('4096');
  });

  test('for a task above the maximum', () => {
    const sizes = { [RESOURCE]: '16Gi' };
    const hint = `Request less: --property ${RESOURCE}=8192.`;
    expect(() => checkMemory(withHint(sizes), 8192)).toThrow(expect.objectContaining({ hint }));
    expect(() => checkMemory(withHint(sizes, hint), 8192)).not.toThrow();
  });

  test('for room on a single node', () => {
    const node = {
      memoryMb: 2048,
      minimumMb: 1024,
      incrementMb: 1024,
      maximumMb: 2048,
      isCertain: true,
    };
    const sizes = { [RESOURCE]: '2048', [MASTER]: '2048' };
    const findShortage = (hint?: string) =>
      planMemory({
        configuration: withHint(sizes, hint),
        containerMax: 2048,
        written: {},
        node,
      }).findShortage(['map']);
    const { hint } = findShortage() ?? expect.unreachable();
    expect(findShortage(hint)).toBeNull();
  });
});
