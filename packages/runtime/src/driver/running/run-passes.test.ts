// The driver with an engine that only records what it is asked to do.
import { compileJobs, CounterSet, graph, job, LispingError, type Pipeline } from '@lisping/core';
import { FileSystems } from '@lisping/storage/io';
import { expect, test } from 'vitest';
import type { PassPlan, PassResult } from '../engine.ts';
import { resolveInputs } from '../inputs/inputs.ts';
import { programOf } from '../program.ts';
import { runPasses } from './run-passes.ts';
import { resolveSettings } from '../settings.ts';

const named = (name: string, reduces?: number) =>
  job({ name, ...(reduces !== undefined && { reduces }), map() {}, reduce() {} });

const DIAMOND = graph([
  { job: named('top'), inputs: [{ origin: { input: '' } }] },
  { job: named('left', 1), inputs: [{ origin: { pass: 0 } }] },
  { job: named('right'), inputs: [{ origin: { pass: 0 } }] },
  {
    job: named('end'),
    inputs: [{ origin: { pass: 2 } }],
    sideFiles: { left: 1 },
    destination: { kind: 'output', directory: '' },
  },
]);

async function run(passes: Pipeline, onPass: (plan: PassPlan) => Partial<PassResult>) {
  const files = new FileSystems(() => expect.unreachable());
  const program = programOf(compileJobs(passes), files);
  const given = {
    command: 'run',
    settings: resolveSettings(),
    inputs: [{ path: 'in', bytes: new Uint8Array(10) }],
  };
  const request = {
    inputs: await resolveInputs(program, given, files),
    settings: resolveSettings({ reduces: 3 }),
    environment: { passed: { TZ: 'UTC' }, unpassed: [] },
    warnings: [],
  };
  const part = { file: files.memory.add('', new Uint8Array(1)) };
  return await runPasses(program, request, {
    runPass: async (plan) => ({
      parts: Array.from({ length: plan.reduces }, () => part),
      counters: { 'lisping.reduce_output_records': 1 },
      ...onPass(plan),
    }),
  });
}

test('plans each pass on earlier output, and deletes that after its last reader', async () => {
  const events: string[] = [];
  await run(DIAMOND, ({ name, splits, reduces, sideFiles }) => {
    const side = Object.values(sideFiles).map(({ path }) => ` with ${path}`);
    events.push(`${name}: ${splits.length} maps, ${reduces} reduces${side.join('')}`);
    return { discard: async () => void events.push(`delete ${name}`) };
  });
  expect(events).toEqual([
    'top: 1 maps, 3 reduces',
    'left: 3 maps, 1 reduces',
    'right: 3 maps, 3 reduces',
    'delete top',
    'end: 3 maps, 3 reduces with pass-2/part-00000',
    'delete left',
    'delete right',
  ]);
});

test('a loop reads the previous round, and deletes those before it', async () => {
  const loop = graph([
    { job: named('initial'), inputs: [{ origin: { input: '' } }] },
    { job: named('invariant'), inputs: [{ origin: { input: '' } }] },
    {
      job: named('round'),
      inputs: [{ origin: { pass: 0, carried: 2 } }, { origin: { pass: 1 } }],
      loops: [{ first: 2, next: 2, changes: null, rounds: 3, site: '' }],
    },
    {
      job: named('end'),
      inputs: [{ origin: { pass: 2 } }],
      destination: { kind: 'output', directory: '' },
    },
  ]);
  const events: string[] = [];
  await run(loop, ({ step, files }) => {
    const directories = new Set(files.map(({ path }) => path.split('/')[0]));
    events.push(`pass-${step + 1} reads ${[...directories].join(', ')}`);
    return { discard: async () => void events.push(`delete pass-${step + 1}`) };
  });
  expect(events.slice(2)).toEqual([
    'pass-3 reads pass-1, pass-2',
    'pass-4 reads pass-3, pass-2',
    'delete pass-3',
    'pass-5 reads pass-4, pass-2',
    'delete pass-1',
    'delete pass-2',
    'delete pass-4',
    'pass-6 reads pass-5',
    'delete pass-5',
  ]);
});

test('names the pass of an error and of a warning', async () => {
  const failing = run(DIAMOND, ({ index }) => {
    if (index === 2) throw new LispingError('LISPING_E_VALUE', 'No');
    return {};
  });
  await expect(failing).rejects.toMatchObject({ pass: { index: 2, name: 'right' } });

  const counters = new CounterSet();
  counters.warn('LISPING_W_LOCALE', () => ({ message: 'Careful' }));
  const { summary } = await run(DIAMOND, ({ index }) =>
    index === 1 ? { counters: counters.snapshot() } : {},
  );
  expect(summary.warnings).toMatchObject([
    { message: 'Careful', pass: { index: 1, name: 'left' } },
  ]);
});
