// The local engine, a simulated cluster with crashes, and Hadoop 3.4.2's LocalJobRunner must all
// produce the same parts and counters.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { SEED } from '@lisping/test-support/cases';
import { STARTING_MS } from '@lisping/test-support/hadoop';
import { CaseRunner, type Case } from '../fidelity/src/case-runner.ts';
import { checkCases } from '../fidelity/src/check.ts';
import { difference } from '../fidelity/src/compare.ts';
import { startLocalHadoop, type LocalHadoop } from '../fidelity/src/local-hadoop.ts';

const CASES = 4; // hadoop-fidelity.full.test.ts runs more

interface NamedCase extends Omit<Case, 'files'> {
  readonly title: string;
  readonly files: Readonly<Record<string, string | Buffer>>;
}

/** Past regressions and known edge cases. */
const NAMED_CASES: readonly NamedCase[] = [
  {
    title: 'compressed input: bzip2 and Snappy with two members',
    job: 'offsets',
    files: {
      'a.bz2': Buffer.from(
        'QlpoOTFBWSZTWWmzr58AAAHBAAASOAAgADDNAMaAXTCnF3JFOFCQabOvn0JaaDkxQVkmU1nMrplJAAABQgAAEABgIAAwzAx6gnF3JFOFCQzK6ZSQ',
        'base64',
      ),
      'b.snappy': Buffer.from(
        '00000009000000040204610a00000009071862620d0a6363630000000400000006040c580a590a',
        'hex',
      ),
    },
    splitBytes: 1000,
    reduces: 0,
  },
  {
    title: 'compressed input: splittable CSV with a header',
    job: 'dirty-csv',
    files: { 'a.gz': gzipSync('x,y\n1,2\n3,4\n'), 'b.gz': gzipSync('y,x\n5,6') },
    splitBytes: 4,
    reduces: 0,
  },
  {
    title: 'CR and CRLF line endings at any split boundary',
    job: 'offsets',
    files: { a: '\r\r\n\n\r\n\r', b: 'x\r\ny' },
    splitBytes: 2,
    reduces: 0,
  },
  {
    title: 'byte lines with CR endings at a split boundary',
    job: 'ranges',
    files: { a: 'hello\rx\n' },
    splitBytes: 4,
    reduces: 0,
  },
  {
    title: 'offsets after a byte order mark',
    job: 'offsets',
    files: { a: '\ufeffa\n\ufeffb\r\nc', b: '\ufeff', c: '' },
    splitBytes: 4,
    reduces: 0,
  },
  {
    title: 'a job with a reduce, run with 0 reduces',
    job: 'words',
    files: { a: 'b a b\n\tx\\ \n' },
    splitBytes: 100,
    reduces: 0,
    children: 'real',
  },
  {
    title: 'whole files with a byte order mark, CR, no final LF, or no content',
    job: 'whole-files',
    files: { a: '\ufeffx\r\ny\r', b: '', c: '\ufeff', d: '\ufeff\n', e: 'z\n\n', é: '\n' },
    children: 'real', // as for the first case of a batch, although a manifest needs stubs
    splitBytes: 3,
    reduces: 2,
  },
  {
    title: 'quoted line breaks in CSV',
    job: 'csv-files',
    files: { a: 'x,y\n1,"a\nb"\r\n2,"c ""d"""\n', b: '\ufeffx,y\n3,4' },
    splitBytes: 4,
    reduces: 2,
  },
  {
    title: 'setup and cleanup, with splits without records and reducers without input',
    job: 'lifecycle',
    files: { a: 'one long line\nb\n', b: '' },
    splitBytes: 5,
    reduces: 7,
  },
  {
    title: 'CSV with a header, comments and malformed rows',
    job: 'dirty-csv',
    files: {
      a: '# a long comment\nx,y\n1,2\n"3,4\n5\n6,"7"\n8"x,9\n',
      b: '\ufeffy,z\r\n1,2\r\n3,4\r\n5,6',
    },
    splitBytes: 9,
    reduces: 0,
  },
  {
    title: 'records that end at a blank line',
    job: 'paragraphs',
    files: { a: '\ufeffa\r\nb\n\nc\n\n\nd\n', b: '\n\n' },
    splitBytes: 4,
    reduces: 0,
  },
  {
    title: 'integers beyond 2^53 in JSON',
    job: 'json-lines',
    files: { a: '{"id":1436278513418522631}\n[-9007199254740993,42]\n' },
    splitBytes: 20,
    reduces: 0,
  },
  {
    title: 'tuples, sortable numbers and CSV output',
    job: 'table',
    files: { a: 'é 10.25 x,y\né 9.5 "q"\né -1.5 a|b||c\nb\t 2 \nc 1e21 z\n' },
    splitBytes: 20,
    reduces: 5,
    children: 'real',
  },
  {
    title: 'more parts than keys',
    job: 'raw-groups',
    files: { a: 'k\tv\nk\tw\n' },
    splitBytes: 4,
    reduces: 16,
  },
  {
    title: 'sorted values with a custom partitioner',
    job: 'sorted-partitioned',
    files: { a: 'a bb a\u0001 ccc\ndddd bb \n' },
    splitBytes: 8,
    reduces: 5,
  },
  {
    title: 'sorted numbers in int() and json()',
    job: 'sorted-numbers',
    files: {
      a: 'k 10 1\nk 9 10\nk -1 null\nk 9 [1,10]\nk 9 -0\nj 100 "9"\n',
      b: 'k 9 9.5\nk -10 true\nk 9 1e21\nk 9 [1,9]\nk 9 -2\nj 100 "10"\nj 20 {"a":1}\n',
    },
    splitBytes: 30,
    reduces: 2,
    children: 'real',
  },
  {
    title: 'windows-1252, with a byte that it does not define',
    job: 'encoded',
    files: { a: Buffer.from('M\xfcller\r\n\x80 5\n\x81\n', 'latin1') },
    splitBytes: 6,
    reduces: 0,
  },
  {
    title: 'UTF-16 with the byte of an LF inside a character',
    job: 'utf-16',
    files: { a: Buffer.from('\ufeff上\r\né😀\n', 'utf16le') },
    splitBytes: 6,
    reduces: 0,
  },
  {
    title: 'a tiny combine buffer',
    job: 'longest',
    files: { a: 'aaa bb\nc\n\naaa bc\n'.repeat(40) },
    splitBytes: 300,
    reduces: 3,
    combineBytes: 100,
    children: 'real',
  },
  {
    title: 'a job with a source',
    job: 'source',
    files: { a: '' },
    splitBytes: 10,
    reduces: 2,
    children: 'real',
  },
  {
    title: 'a non-ASCII file name',
    job: 'context',
    files: { 'é 世': 'a\nbb\n' },
    splitBytes: 3,
    reduces: 2,
    children: 'real',
  },
];

describe('output matches Hadoop', () => {
  let scratch: string;
  let hadoop: LocalHadoop;
  let runner: CaseRunner;
  beforeAll(async () => {
    scratch = mkdtempSync(join(tmpdir(), 'lisping-fidelity-'));
    hadoop = await startLocalHadoop(scratch);
    runner = new CaseRunner(hadoop, scratch);
  }, STARTING_MS);
  afterAll(async () => {
    runner.close();
    await hadoop.stop();
    rmSync(scratch, { recursive: true, force: true });
  }, STARTING_MS); // deleting the files of hundreds of jobs is slow on a busy disk

  test.each(NAMED_CASES)('$title', { timeout: 120_000 }, async ({ files, ...rest }) => {
    const bytes = Object.entries(files).map(([name, text]) => [name, Buffer.from(text)] as const);
    const testCase: Case = { ...rest, files: Object.fromEntries(bytes) };
    expect(difference(await runner.run(testCase), testCase)).toBeNull();
  });

  test(`${CASES} generated cases`, async () => {
    const differences: string[] = [];
    const onDifference = (message: string): void => void differences.push(message);
    await checkCases(runner, { cases: CASES, seed: SEED, onDifference });
    expect(differences).toEqual([]);
  });

  test(
    'the comparison detects a wrong part, a wrong counter and a missing file',
    { timeout: 60_000 },
    async () => {
      const testCase: Case = {
        job: 'words',
        files: { a: Buffer.from('a b a\n') },
        splitBytes: 9,
        reduces: 2,
      };
      const { local, simulated, hadoop: expected } = await runner.run(testCase);
      const files = { ...expected.files, 'part-00001': expected.files['part-00000']! };
      const wrong = { ...expected, files };
      expect(difference({ local, simulated, hadoop: wrong }, testCase)).toMatch(
        /^part-00001: local/,
      );
      expect(difference({ local: wrong, simulated, hadoop: wrong }, testCase)).toMatch(
        /^part-00001: simulated/,
      );
      const counters = { ...expected.counters, 'lisping.map_input_records': 2 };
      expect(difference({ local, simulated, hadoop: { ...expected, counters } }, testCase)).toMatch(
        /^counter lisping\.map_input/,
      );
      const { _SUCCESS: _, ...fewer } = expected.files;
      expect(
        difference({ local, simulated, hadoop: { ...expected, files: fewer } }, testCase),
      ).toMatch(/^_SUCCESS: /);
    },
  );
});
