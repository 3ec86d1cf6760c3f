// Tests symptom matching and log excerpts on lines that Hadoop 3.4.2 wrote for real failures. The
// tests in packages/cli reproduce the failures themselves.
import { describe, expect, test } from 'vitest';
import { findSymptom } from './symptoms.ts';
import { findLastException, summarizeLog } from './log-excerpt.ts';

const LOG_LINES: readonly [line: string, cause: RegExp][] = [
  [
    'Caused by: java.io.IOException: Cannot run program "node": error=2, No such file or directory',
    /not installed/,
  ],
  [
    'Caused by: java.io.IOException: Cannot run program "lisping-node/bin/node": error=13, Permission denied',
    /not executable/,
  ],
  [
    'Error: java.io.IOException: org.apache.hadoop.security.authentication.client.AuthenticationException: Error while authenticating with endpoint: http://kms:9600/kms/v1/keyversion',
    /encryption zone/,
  ],
  [
    '    at Loader.moduleStrategy (internal/modules/esm/translators.js:149:18)',
    /older than version 26/,
  ],
  [
    './lisping-node/bin/start: 6: exec: ./lisping-node/bin/node: Permission denied',
    /not executable/,
  ],
  ['Error: Java heap space', /JVM ran out of memory/],
  ['/data/nm/./lisping-node/bin/node: 1: Syntax error: ")" unexpected', /architecture/],
  [
    'Error: java.lang.RuntimeException: PipeMapRed.waitOutputThreads(): subprocess failed with code 137',
    /Node was killed/,
  ],
  [
    '[2026-11-28 14:47:44.477]Container killed on request. Exit code is 137',
    /container was killed/,
  ],
  [
    'Application application_1795876994444_0076 failed 1 times (global limit =2; local limit is =1) due to AM Container for appattempt_1795876994444_0076_000001 exited with  exitCode: 137',
    /application master was killed/,
  ],
  [
    'org.apache.hadoop.yarn.exceptions.YarnRuntimeException: org.apache.hadoop.security.AccessControlException: Permission denied: user=ann, access=EXECUTE, inode="/closed":root:supergroup:drwx------',
    /lacks permission/,
  ],
];

describe('findSymptom', () => {
  test('does not blame --output for a path that exists', () => {
    const found = findSymptom(['java.nio.file.FileAlreadyExistsException: /data/nm/filecache/1']);
    expect(found?.symptom).toMatchObject({
      code: 'LISPING_E_OUTPUT_WRITE',
      hint: expect.not.stringContaining('--output'),
    });
  });

  test.each(LOG_LINES)('%s', (line, cause) => {
    const found = findSymptom([
      'Error: java.lang.RuntimeException: Error in object',
      line,
      'at a.B',
    ]);
    expect(found).toMatchObject({
      line,
      symptom: { cause: expect.stringMatching(cause) as string },
    });
  });

  const lacks = (library: string): string =>
    `node: error while loading shared libraries: ${library}: cannot open shared object file`;
  const needs = (version: string, file = 'node'): string =>
    `node: /lib64/libc.so.6: version \`${version}' not found (required by ${file})`;
  const SHIPPED_COPY = needs('GLIBC_2.34', 'lisping-node/bin/../lib/libatomic.so.1');

  test.each([
    [[lacks('libatomic.so.1')], 'libatomic.so.1', 'libatomic1'],
    [[lacks('libstdc++.so.6')], 'libstdc++.so.6', 'libstdc++6'],
    [[lacks('libicuuc.so.72')], 'libicuuc.so.72', 'nodejs.org'],
    [[needs('CXXABI_1.3.9'), needs('GLIBCXX_3.4.21')], 'GLIBCXX_3.4.21', 'nodejs.org'],
    [[SHIPPED_COPY], 'shipped copy needs GLIBC_2.34', 'libatomic1'],
    [
      [SHIPPED_COPY, ...['GLIBCXX_3.4.21', 'GLIBC_2.9', 'GLIBC_2.28'].map((each) => needs(each))],
      'GLIBC_2.28',
      'glibc-217',
    ],
  ])('names what the loader lacks: %j', (lines, cause, hint) => {
    expect(findSymptom(['subprocess failed with code 127', ...lines])?.symptom).toMatchObject({
      cause: expect.stringContaining(cause),
      hint: expect.stringContaining(hint),
    });
  });

  test.each([
    lacks('libatomic.so.1'),
    'subprocess failed with code 127',
    'subprocess failed with code 139',
    'Cannot run program "node": error=13, Permission denied',
  ])('suggests --ship-node only to a job without it: %s', (line) => {
    expect(findSymptom([line], false)?.symptom.hint).toMatch(/pass --ship-node/i);
    expect(findSymptom([line], true)?.symptom.hint).not.toMatch(/pass --ship-node/i);
  });

  test('returns null for an unknown error', () => {
    expect(findSymptom(['Error: java.lang.RuntimeException: the moon is full'])).toBeNull();
  });
});

describe('summarizeLog', () => {
  test('drops timestamps, boilerplate, stack frames and wrapper exceptions', () => {
    const lines = [
      '[2026-11-28 14:53:18.821]Exception from container-launch.',
      'Container id: container_1795876994444_0018_02_000001',
      'Last 4096 bytes of stderr :',
      'log4j:WARN No appenders could be found',
      'Error: a.b.OuterException: c.d.InnerException: why',
      '\tat a.b.C.d(C.java:1)',
      '\t... 13 more',
    ];
    expect(summarizeLog(lines)).toBe('c.d.InnerException: why');
  });

  test('truncates to 300 characters', () => {
    expect(summarizeLog(['x'.repeat(5000)])).toHaveLength(300);
  });
});

describe('findLastException', () => {
  const WARNING = '2026-11-28 14:53:13,606 WARN [main] org.apache.hadoop.util.X: slow';
  const error = (what: string): string => `2026-11-28 14:53:18,646 ERROR [main] a.b.C: ${what}`;

  test('returns the exception after the last ERROR line', () => {
    const log = [error('one'), 'a.b.FirstException: 1', WARNING, error('two'), 'a.b.LastError: 2'];
    expect(findLastException([...log, '\tat a.b.C.d(C.java:1)'])).toEqual(['a.b.LastError: 2']);
  });

  test('prefers a FATAL line', () => {
    const fatal = '2026-11-28 14:53:18,646 FATAL [main] a.b.C: the end';
    const log = [fatal, 'a.b.FatalException: 1', error('afterwards'), 'a.b.OtherException: 2'];
    expect(findLastException(log)).toEqual(['a.b.FatalException: 1']);
  });

  test('returns nothing if no error has an exception', () => {
    expect(findLastException([WARNING, error('without an exception'), WARNING])).toEqual([]);
  });
});
