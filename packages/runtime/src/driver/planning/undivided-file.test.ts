import { compileJobs, graph, job, type InputFormat } from '@lisping/core';
import { csv, json, lines } from '@lisping/core/formats';
import { FileSystems } from '@lisping/storage/io';
import { expect, test } from 'vitest';
import { programOf } from '../program.ts';
import { runPasses } from '../running/run-passes.ts';
import { resolveSettings } from '../settings.ts';

const MIB = 1024 * 1024;

interface Case {
  readonly input?: InputFormat<unknown>;
  readonly path?: string;
  readonly size?: number;
  readonly splitBytes?: number;
  readonly parallelism?: number;
  readonly strict?: boolean;
}

/** Plans two passes that read the same remote file. */
async function warningsOf(given: Case) {
  const { input = csv(), path = 't.csv', size = 1024 * MIB, parallelism, strict = false } = given;
  const pass = { job: job({ input, map() {} }), inputs: [{ origin: { input: '' } }] };
  const both = graph(
    ['a', 'b'].map((directory) => ({ ...pass, destination: { kind: 'output', directory } })),
  );
  const file = { path, location: `hdfs:///${path}`, size, version: '' };
  const { summary } = await runPasses(
    programOf(compileJobs(both), new FileSystems(() => expect.unreachable())),
    {
      inputs: { bound: new Map(), files: new Map([['', [file]]]), sideFiles: {} },
      settings: resolveSettings({ splitBytes: given.splitBytes, strict }),
      environment: { passed: { TZ: 'UTC' }, unpassed: [] },
      warnings: [],
    },
    {
      parallelism,
      async runPass() {
        return { parts: [], counters: { 'lisping.map_output_records': 1 } };
      },
    },
  );
  return summary.warnings;
}

/** Returns a format that divides a file into `count` blocks, which follow a signature. */
function inBlocks(count: number): InputFormat<unknown> {
  return {
    ...lines(),
    // oxlint-disable-next-line require-yield
    *planSplits({ size }) {
      const length = (size - 4) / count;
      return Array.from({ length: count }, (_, at) => ({ start: 4 + at * length, length }));
    },
  };
}

const SPLITTABLE = csv({ quotedNewlines: false });

test.each<[string, Case, string]>([
  ['a quoted field may contain a line break', {}, '`quotedNewlines: false`'],
  ['a quoted field', { size: 3 * MIB, splitBytes: MIB }, '`quotedNewlines: false`'],
  ['it is compressed', { input: SPLITTABLE, path: 't.csv.gz' }, 'Decompress it. Or'],
  ['it is compressed, and a quoted', { path: 't.csv.gz' }, 'Decompress it. If no field'],
  [
    'its encoding can be read only from the start',
    { input: csv({ quote: false, encoding: 'utf-16le' }) },
    'to UTF-8. Or',
  ],
  ['it is compressed', { input: lines(), path: 't.gz' }, 'Decompress it. Or'],
  ['its format', { input: json() }, 'one record per line'],
  ['most of it is one row group', { input: inBlocks(1) }, 'smaller ones'],
])('warns once of one task because %s', async (reason, given, remedy) => {
  expect(await warningsOf(given)).toEqual([
    {
      code: 'LISPING_W_UNDIVIDED_FILE',
      severity: 'note',
      message: expect.stringContaining(`because ${reason}`),
      hint: expect.stringContaining(remedy),
      count: 1,
    },
  ]);
});

test.each<[string, Case]>([
  ['a file that is divided', { input: SPLITTABLE }],
  ['a file of less than two splits', { size: 255 * MIB }],
  ['a small file with tiny splits', { size: MIB, splitBytes: 100 }],
  ['a file that its format divides', { input: inBlocks(2) }],
  ['an engine with one worker', { parallelism: 1 }],
])('does not warn of %s', async (_, given) => {
  expect(await warningsOf(given)).toEqual([]);
});

test('a strict run reports the warning, and succeeds', async () => {
  expect(await warningsOf({ strict: true })).toMatchObject([{ code: 'LISPING_W_UNDIVIDED_FILE' }]);
});
