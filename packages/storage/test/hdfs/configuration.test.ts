// Reading HADOOP_CONF_DIR by Hadoop's rules, and finding the web servers behind an hdfs:// URI.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { createHdfsResolver } from '../../src/hdfs/client/resolve.ts';
import { mayShareFileSystem, resourceManagerList } from '../../src/hdfs/conf/addresses.ts';
import { localConfiguration } from '../../src/hdfs/conf/local-configuration.ts';

let directory: string;
beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), 'lisping-conf-'))));
afterEach(() => rmSync(directory, { recursive: true }));

type Properties = Readonly<Record<string, string>>;

function write(file: string, properties: Properties, more = ''): void {
  const xml = Object.entries(properties).map(
    ([name, value]) =>
      `  <property>\n    <name>${name}</name>\n    <value>${value}</value>\n  </property>\n`,
  );
  const head =
    '<?xml version="1.0"?>\n<?xml-stylesheet type="text/xsl" href="configuration.xsl"?>\n';
  writeFileSync(
    join(directory, file),
    `${head}<configuration>\n${xml.join('')}${more}</configuration>\n`,
  );
}

function read(environment: Properties = {}): Record<string, string> {
  return Object.fromEntries(
    localConfiguration({ HADOOP_CONF_DIR: directory, ...environment }) ?? [],
  );
}

test.each([
  ['hdfs://nn:8020', 'hdfs://nn', true],
  ['hdfs://nn:8020', 'hdfs://nn.example.org', true],
  ['hdfs://nn:8020', 'hdfs://127.0.0.1:9000', true], // an IP address may be any host
  ['hdfs://nn:8020', 'hdfs://other:8020', false],
  ['hdfs://127.0.0.1:8020', 'hdfs://localhost', true],
  ['hdfs://127.0.0.1:8020', 'hdfs://localhost:9000', false],
  ['hdfs://nn:8020', 'file:///', true],
])('mayShareFileSystem(%s, %s) is %s', (one, other, may) => {
  const [a, b] = [one, other].map((each) => new Map([['fs.defaultFS', each]]));
  expect(mayShareFileSystem(a!, b!)).toBe(may);
  expect(mayShareFileSystem(b!, a!)).toBe(may);
});

describe('localConfiguration', () => {
  test('is null without HADOOP_CONF_DIR, and treats missing files as empty', () => {
    expect(localConfiguration({})).toBeNull();
    expect(read()).toEqual({});
  });

  test('lets later files override all but final properties', () => {
    write(
      'core-site.xml',
      { a: 'core', b: 'core' },
      '<property><name>c</name><value>core</value><final>true</final></property>',
    );
    write('hdfs-site.xml', { b: 'hdfs', c: 'hdfs' });
    expect(read()).toEqual({ a: 'core', b: 'hdfs', c: 'core' });
  });

  test('maps deprecated property names', () => {
    write('core-site.xml', { 'fs.default.name': 'hdfs://old:8020', again: '${fs.default.name}/a' });
    expect(read()).toEqual({ 'fs.defaultFS': 'hdfs://old:8020', again: 'hdfs://old:8020/a' });
  });

  test('expands properties, environment variables and the user name', () => {
    write('core-site.xml', {
      host: '${name}.example.org',
      name: '${env.NAME}',
      otherwise: '${env.UNSET:-port}-${env.EMPTY-kept}${env.EMPTY:-filled}',
      who: '${user.name} ${user.home}',
      unknown: '${nothing.of.the.kind}',
      circle: 'x${circle}',
    });
    expect(read({ NAME: 'nn', EMPTY: '' })).toEqual({
      host: 'nn.example.org',
      name: 'nn',
      otherwise: 'port-filled',
      who: `${userInfo().username} ${homedir()}`,
      unknown: '${nothing.of.the.kind}',
      circle: `${'x'.repeat(21)}\${circle}`,
    });
  });

  test('handles comments, entities, CDATA and attributes, and drops empty values', () => {
    const more = `<!-- <property><name>gone</name><value>x</value></property> -->
      <property><name> spaced </name><value>
        a&lt;b &#x26;&#38;amp; <![CDATA[<c>&amp;]]></value><description>no &lt;value&gt;</description></property>
      <property name="short" value="d&quot;"/><property><name>empty</name><value/></property>`;
    write('core-site.xml', {}, more);
    expect(read()).toEqual({ spaced: 'a<b &&amp; <c>&amp;', short: 'd"' });
  });

  describe('with xi:include', () => {
    const include = (href: string, inside = ''): string =>
      `<xi:include xmlns:xi="http://www.w3.org/2001/XInclude" href="${href}">${inside}</xi:include>`;
    const property = (name: string, value: string): string =>
      `<property name="${name}" value="${value}"/>`;

    test('reads nested files in document order, by relative path or URL', () => {
      mkdirSync(join(directory, 'sub dir'));
      const url = pathToFileURL(join(directory, 'sub dir/url.xml')).href;
      const more = include('sub dir/one.xml') + property('c', 'core') + include(url);
      write('core-site.xml', { a: 'core', b: 'core' }, more);
      write('sub dir/one.xml', { b: 'one', c: 'one' }, include('two.xml') + include('top.xml'));
      write('sub dir/two.xml', { d: 'two' });
      write('top.xml', { e: 'top' });
      write('sub dir/url.xml', { f: 'url' }, include('top.xml')); // twice, but not a cycle
      expect(read()).toEqual({ a: 'core', b: 'one', c: 'core', d: 'two', e: 'top', f: 'url' });
    });

    test('uses the fallback only if the file is missing', () => {
      const fallback = (name: string): string =>
        `<xi:fallback>${property(name, 'fallback')}</xi:fallback>`;
      const more = include('one.xml', fallback('a')) + include('no.xml', fallback('b'));
      write('core-site.xml', {}, more + include('no.xml', '<xi:fallback/>'));
      write('one.xml', { a: 'one' });
      expect(read()).toEqual({ a: 'one', b: 'fallback' });
    });

    test('rejects a missing file and a cycle', () => {
      write('core-site.xml', {}, include('one.xml'));
      expect(() => read()).toThrow(/^Cannot read "one.xml", which .*core-site.xml includes/);
      write('one.xml', {}, include('./core-site.xml'));
      expect(() => read()).toThrow(/^Circular xi:include: .*one.xml includes .*core-site.xml$/);
    });
  });

  test('names a file that cannot be parsed', () => {
    write('core-site.xml', {}, '<!-- never closed');
    expect(() => read()).toThrow(/^Cannot parse .*core-site\.xml: /);
  });
});

describe('the ResourceManager URL', () => {
  test.each([
    [{ hostname: 'rm' }, 'http://rm:8088'],
    [{ hostname: 'rm', 'webapp.address': '0.0.0.0:8089' }, 'http://rm:8089'],
    [{ hostname: 'rm', 'webapp.address': 'web:8089' }, 'http://web:8089'],
    [{ 'ha.rm-ids': ' rm1 , rm2', 'hostname.rm1': 'one' }, 'http://one:8088'],
    [
      { 'ha.rm-ids': 'a,b', 'hostname.a': 'a', 'webapp.address.b': 'b:1' },
      'http://a:8088,http://b:1',
    ],
  ])('with %j', (properties, expected) => {
    const all = Object.entries(properties).map(
      ([name, value]) => [`yarn.resourcemanager.${name}`, value] as const,
    );
    expect(resourceManagerList(new Map(all))).toBe(expected);
  });
});

describe('the NameNode URLs', () => {
  const HA: Properties = {
    'dfs.nameservices': 'prod, other',
    'dfs.ha.namenodes.prod': 'nn1,nn2',
    'dfs.namenode.http-address.prod.nn1': 'one:9870',
    'dfs.namenode.rpc-address.prod.nn2': 'two:8020',
    'dfs.namenode.https-address.prod.nn1': 'one:9871',
    'dfs.namenode.http-address.other': '0.0.0.0:50070',
    'dfs.namenode.rpc-address.other': 'third:8020',
  };

  function nameNodes(
    path: string,
    environment: Properties = {},
    nameNode?: string,
  ): readonly string[] {
    const all = { HADOOP_CONF_DIR: directory, ...environment };
    return createHdfsResolver({ nameNode, environment: all })(path).options.nameNodes;
  }

  test.each([
    ['hdfs://prod/a', ['http://one:9870', 'http://two:9870']],
    ['/a', ['http://one:9870', 'http://two:9870']],
    ['a', ['http://one:9870', 'http://two:9870']],
    ['hdfs:///a', ['http://one:9870', 'http://two:9870']],
    ['hdfs://other/a', ['http://third:50070']],
    ['hdfs://elsewhere:8020/a', ['http://elsewhere:9870']],
    ['webhdfs://gateway:14000/a', ['webhdfs://gateway:14000']],
  ])('with HA and federation: %s', (path, expected) => {
    write('core-site.xml', { 'fs.defaultFS': 'hdfs://prod' });
    write('hdfs-site.xml', HA);
    expect(nameNodes(path)).toEqual(expected);
  });

  test('use HTTPS only under the policy HTTPS_ONLY', () => {
    write('core-site.xml', { 'fs.defaultFS': 'hdfs://prod' });
    write('hdfs-site.xml', { ...HA, 'dfs.http.policy': 'HTTPS_ONLY' });
    expect(nameNodes('/a')).toEqual(['https://one:9871', 'https://two:9871']);
    write('hdfs-site.xml', { ...HA, 'dfs.http.policy': 'HTTP_AND_HTTPS' });
    expect(nameNodes('/a')).toEqual(['http://one:9870', 'http://two:9870']);
  });

  test.each([
    [{}, ['http://nn:9870']],
    [{ 'dfs.namenode.http-address': '0.0.0.0:50070' }, ['http://nn:50070']],
    [{ 'dfs.http.address': 'web:1234' }, ['http://web:1234']],
    [{ 'dfs.http.policy': 'HTTPS_ONLY' }, ['https://nn:9871']],
  ])('with a single NameNode and %j', (properties, expected) => {
    write('core-site.xml', { 'fs.default.name': 'hdfs://nn:8020' });
    write('hdfs-site.xml', properties);
    expect(nameNodes('/a')).toEqual(expected);
    expect(nameNodes('hdfs://nn/a')).toEqual(expected);
  });

  test('come from the flag, then the environment, then the configuration', () => {
    write('core-site.xml', { 'fs.defaultFS': 'hdfs://nn' });
    const environment = { LISPING_NAMENODE: 'http://b:9870, http://c:9870' };
    for (const path of ['/a', 'hdfs://nn/a']) {
      expect(nameNodes(path)).toEqual(['http://nn:9870']);
      expect(nameNodes(path, environment)).toEqual(['http://b:9870', 'http://c:9870']);
      expect(nameNodes(path, environment, 'http://a:9870')).toEqual(['http://a:9870']);
    }
  });

  test('are an error if no HDFS is configured', () => {
    const unknown = expect.objectContaining({ code: 'LISPING_E_CONFIG' });
    expect(() => nameNodes('/a')).toThrow(unknown);
    write('core-site.xml', { 'fs.defaultFS': 's3a://bucket' });
    expect(() => nameNodes('/a')).toThrow(unknown);
  });

  test('must be named if the default file system is viewfs', () => {
    write('core-site.xml', { 'fs.defaultFS': 'viewfs://all' });
    write('hdfs-site.xml', HA);
    expect(() => nameNodes('/a')).toThrow('viewfs://all (fs.defaultFS): Lisping does not support');
    expect(() => nameNodes('viewfs://all/a', {}, 'http://a:9870')).toThrow(
      'does not support viewfs',
    );
    expect(nameNodes('hdfs://other/a')).toEqual(['http://third:50070']);
    expect(nameNodes('/a', {}, 'http://a:9870')).toEqual(['http://a:9870']);
  });

  test('cannot serve two clusters when given explicitly', () => {
    const resolve = createHdfsResolver({ nameNode: 'http://nn:9870', environment: {} });
    resolve('hdfs://one/a');
    resolve('hdfs://one:8020/b');
    resolve('/c');
    expect(() => resolve('hdfs://two/a')).toThrow(
      expect.objectContaining({ code: 'LISPING_E_CONFIG' }),
    );
  });
});
