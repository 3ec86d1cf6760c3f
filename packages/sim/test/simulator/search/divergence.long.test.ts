// Each leak patches a source of nondeterminism into a copy of the simulator. The determinism check
// must detect it at the expected event.
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { job, sum } from '@lisping/core';
import { expect, test } from 'vitest';
import { buildMutant, bundleProgram, LEAKS, type Leak } from '@lisping/test-support/mutation';
import type { SimulationOptions } from '../../../src/simulator/run/options.ts';
import {
  checkDeterminism,
  compareRuns,
  describeDivergence,
  type Divergence,
} from '../../../src/simulator/search/determinism/divergence.ts';
import type { Recording } from '../../../src/simulator/search/determinism/recording.ts';

const wordCount = job({
  name: 'word-count',
  map(line: string, emit, context) {
    context.counter('zebra', 1);
    context.counter('äpple', 1);
    for (const word of line.split(' ')) emit(word, 1);
  },
  combine: sum,
  reduce(word, counts, emit) {
    emit(word, sum(counts));
  },
});

const BASE_OPTIONS = {
  jobName: 'word-count',
  replicas: 3,
  slots: 2,
  failRate: 0,
  reduces: 2,
  splitBytes: 100,
  seed: 'leak',
  schedules: 1,
  keepGoing: false,
  faults: null,
  parameters: {},
  memo: true,
  taskTimeoutMs: Infinity,
};

const text = Array.from({ length: 40 }, (_, i) => `word ${i % 7} and ${i % 5} again`).join('\n');

const options: SimulationOptions = {
  ...BASE_OPTIONS,
  job: wordCount,
  inputs: [{ path: 'text', bytes: new Uint8Array(Buffer.from(text)) }],
};

const FAULTS = [
  { at: 4_000_000, kind: 'crash', target: 'replica-1', disk: 'wiped', until: 9_000_000 },
] as const;

/** A child process that runs the schedule and prints the recording as JSON. */
const PROGRAM = `
import { recordRun } from './sim/src/simulator/search/determinism/recording.ts';
import { job, sum } from '@lisping/core';
const text = ${JSON.stringify(text)};
const wordCount = job({
  name: 'word-count',
  map(line, emit, { counter }) {
    counter('zebra', 1);
    counter('äpple', 1);
    for (const word of line.split(' ')) emit(word, 1);
  },
  combine: sum,
  reduce(word, counts, emit) { emit(word, sum(counts)); },
});
const inputs = [{ path: 'text', bytes: new TextEncoder().encode(text) }];
const options = { ...${JSON.stringify(BASE_OPTIONS)}, job: wordCount, inputs };
const run = recordRun(options, { seed: 'leak', faults: ${JSON.stringify(FAULTS)} });
process.stdout.write(JSON.stringify(run));
`;

async function compareAcrossProcesses(
  { edits }: Leak,
  environments: NonNullable<Leak['environments']>,
): Promise<Divergence | null> {
  const file = await bundleProgram({ edits }, PROGRAM);
  try {
    const [first, second] = environments.map((environment) => {
      const output = execFileSync(process.execPath, [file], {
        encoding: 'utf8',
        env: { ...process.env, ...environment },
        maxBuffer: 64 * 1024 * 1024,
      });
      return JSON.parse(output) as Recording;
    });
    if (first === undefined || second === undefined) throw new Error('Expected two environments');
    return compareRuns(first, second);
  } finally {
    rmSync(file);
  }
}

async function divergenceIn(leak: Leak): Promise<Divergence | null> {
  if (leak.environments !== undefined) return await compareAcrossProcesses(leak, leak.environments);
  const patched = await buildMutant(leak);
  return await patched.checkDeterminism(options, { seed: 'leak', faults: FAULTS });
}

test.each(LEAKS)('detects a dependence on $source', async (leak) => {
  const divergence = await divergenceIn(leak);
  if (divergence === null) return expect.unreachable('the leak was not detected');
  const [, first, second] = describeDivergence(divergence);
  const event = (line = ''): string => line.replace(/^(first|second) +\S+ /, '');
  expect(event(first)).toMatch(leak.divergesAt);
  expect(event(second)).toMatch(leak.divergesAt);
  expect(divergence.commonEvents).toBeGreaterThan(0);
});

test('the unpatched simulator is deterministic, also across environments', async () => {
  expect(await checkDeterminism(options, { seed: 'leak', faults: FAULTS })).toBeNull();
  const otherEnvironment = { LC_ALL: 'sv_SE.UTF-8', TZ: 'Asia/Kolkata', LISPING_LEAK: 'yes' };
  const noLeak: Leak = { source: 'none', edits: [], divergesAt: /$/ };
  expect(
    await compareAcrossProcesses(noLeak, [
      {},
      { ...otherEnvironment, NODE_OPTIONS: '--max-old-space-size=200' },
    ]),
  ).toBeNull();
});

test('attributes a divergence in task output to the job', async () => {
  let runs = 0;
  const stateful = job({
    name: 'stateful',
    map(line: string, emit) {
      emit(line, ++runs);
    },
    reduce(line, _, emit) {
      emit(line);
    },
  });
  const divergence = await checkDeterminism(
    { ...options, job: stateful },
    { seed: 'leak', faults: [] },
  );
  expect(divergence).toMatchObject({ inUserCode: true, first: { event: { event: 'executed' } } });
});
