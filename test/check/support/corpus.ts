// The corpus of `check`: common mistakes in check/wrong, and correct jobs that resemble them in
// check/right.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { compileFunction } from 'node:vm';
import { checkProgram, type PropertyName, type PropertyResult } from '@lisping/sim/check';
import { passAt, type CompiledProgram } from '@lisping/core';
import { resolveSettings } from '@lisping/runtime/driver';
import { compileExport } from '@lisping/runtime/host';
import { toLocation } from '@lisping/storage/io';
import { transform } from 'esbuild';
import { check, type CheckOptions } from 'lisping';
import { expect } from 'vitest';
import * as lisping from '../../../packages/cli/src/job.ts';

type Options = Pick<CheckOptions, 'parameters' | 'files' | 'env' | 'reduces' | 'allow'> & {
  readonly input: string;
};
type WrongJob = [
  job: string,
  property: PropertyName,
  status: PropertyResult['status'],
  options: Options,
];
type RightJob = [job: string, options: Options, warnings?: PropertyName[]];

/** The static checks compile these jobs. No verdict may depend on the speed of the machine. */
export const COMMON_OPTIONS = { seed: 'corpus', types: false, timeLimit: 600 } as const;

export function corpusPath(...names: string[]): string {
  return join(import.meta.dirname, '..', ...names);
}

const LOG = { input: corpusPath('testdata/access.txt') };
const EVENTS = { input: corpusPath('testdata/events.jsonl') };
const REVIEWS = { input: corpusPath('testdata/reviews.txt') };
const ORDERS = { input: corpusPath('testdata/shop/orders.csv') };
const SHOP = { input: corpusPath('testdata/shop') };

/** The jobs in wrong/, each with the property that must find its mistake. */
export const WRONG: readonly WrongJob[] = [
  ['split-on-commas', 'runs', 'failed', ORDERS],
  ['landing-page', 'value-order', 'failed', LOG],
  ['unsorted-join', 'value-order', 'failed', SHOP],
  ['float-revenue', 'value-order', 'failed', ORDERS],
  ['count-after-fold', 'splits', 'failed', LOG],
  ['count-with-setup', 'splits', 'failed', LOG],
  ['skip-header', 'splits', 'failed', ORDERS],
  ['mean-of-means', 'combiner', 'failed', ORDERS],
  ['threshold-in-combiner', 'combiner', 'failed', REVIEWS],
  ['fee-in-start', 'fold', 'failed', ORDERS],
  ['merge-counts-one', 'fold', 'failed', LOG],
  ['formatting-combiner', 'combiner-types', 'failed', LOG],
  ['random-sample', 'retry', 'failed', LOG],
  ['days-since-visit', 'retry', 'failed', LOG],
  ['local-number-format', 'retry', 'failed', ORDERS],
  ['threshold-from-shell', 'environment', 'failed', LOG],
  ['masked-in-production', 'environment', 'failed', LOG],
  ['dataset-stage-from-shell', 'environment', 'failed', ORDERS],
  ['deadline', 'retry', 'failed', LOG],
  ['distinct-in-map', 'state', 'failed', LOG],
  ['surrogate-keys', 'state', 'failed', LOG],
  ['previous-line', 'state', 'failed', LOG],
  ['total-from-map', 'state', 'failed', LOG],
  ['negative-hash', 'partition', 'failed', LOG],
  ['round-robin', 'partition', 'failed', LOG],
  ['stringified-key', 'key-equality', 'warning', EVENTS],
  ['distinct-by-comparison', 'string-order', 'warning', REVIEWS],
  ['unclosed-quote', 'unusual-records', 'failed', REVIEWS],
  ['exit-on-bad-line', 'unusual-records', 'failed', LOG],
  ['median-in-memory', 'group-memory', 'warning', LOG],
  ['error-log', 'side-effects', 'failed', { ...LOG, parameters: { log: '/nonexistent/log' } }],
  ['push-metrics', 'side-effects', 'failed', LOG],
  ['dataset-row-numbers', 'purity', 'failed', ORDERS],
  ['dataset-truncated-date', 'purity', 'failed', ORDERS],
  ['dataset-running-maximum', 'state', 'failed', ORDERS],
  ['dataset-table-from-map', 'state', 'failed', SHOP],
  ['dataset-lowercased-late', 'key-equality', 'warning', REVIEWS],
  ['dataset-first-order', 'fold', 'failed', ORDERS],
];

/** A right job gets no warnings other than those listed. */
export const RIGHT: readonly RightJob[] = [
  ['memoized', LOG],
  ['deduplicated-early', LOG, ['state']],
  ['mean', ORDERS],
  ['landing-page', LOG],
  ['slowest-three', LOG],
  ['visitors', LOG],
  ['in-mapper-combining', LOG],
  ['random-sample', { ...LOG, allow: ['LISPING_W_PROPERTY'] }, ['splits']],
  ['buffered-join', SHOP, ['value-order', 'group-memory']],
  ['side-file', { ...ORDERS, files: { rates: corpusPath('testdata/rates.json') } }],
  ['strict-parser', LOG],
  ['folded-words', REVIEWS],
  ['timed', { ...EVENTS, env: { REGION: 'eu' } }],
  ['dataset-logged', ORDERS, ['environment']],
  ['dataset-recounted', REVIEWS],
  ['dataset-shop', { ...SHOP, reduces: 2 }],
];

/** The cheapest wrong job of most properties. The tier `quick` tests each against its property. */
const QUICK_JOBS: ReadonlySet<string> = new Set([
  'split-on-commas',
  'landing-page',
  'count-after-fold',
  'mean-of-means',
  'fee-in-start',
  'formatting-combiner',
  'random-sample',
  'masked-in-production',
  'previous-line',
  'negative-hash',
  'stringified-key',
  'distinct-by-comparison',
  'exit-on-bad-line',
  'push-metrics',
  'dataset-row-numbers',
  'dataset-running-maximum',
]);

/**
 * The jobs of which the tier `long` runs a whole check. The tier `full` checks the others. Only a
 * whole check sees the variable that `dataset-stage-from-shell` reads at its top level.
 */
const WHOLE_JOBS: ReadonlySet<string> = new Set([
  'distinct-in-map',
  'dataset-stage-from-shell',
  'dataset-table-from-map',
  'mean',
  'dataset-shop',
]);

export function isQuick([job]: WrongJob): boolean {
  return QUICK_JOBS.has(job);
}

export function hasWholeCheckInLong([job]: WrongJob | RightJob): boolean {
  return WHOLE_JOBS.has(job);
}

const require = createRequire(import.meta.url);

/**
 * Loads a job file. As in a real check, each instance of the program has its own module-level
 * state.
 */
async function loadProgram(path: string): Promise<CompiledProgram> {
  const { code } = await transform(readFileSync(path, 'utf8'), { loader: 'ts', format: 'cjs' });
  const evaluate = compileFunction(code, ['module', 'require'], { filename: path });
  const instantiate = (): CompiledProgram => {
    const module = { exports: { default: undefined } };
    Reflect.apply(evaluate, undefined, [
      module,
      (name: string): unknown => (name === 'lisping' ? lisping : require(name)),
    ]);
    return compileExport(module.exports.default) ?? expect.unreachable();
  };
  const program = instantiate();
  const passes = program.passes.map((pass, index) => ({
    ...pass,
    instantiate: () => passAt(instantiate(), index),
  }));
  return { ...program, passes, instantiate };
}

/**
 * Tests a wrong job against only the property that must find its mistake, on this thread and
 * without bundling it.
 */
export async function expectPropertyToFind(
  ...[job, name, status, { input, parameters }]: WrongJob
): Promise<void> {
  const program = await loadProgram(corpusPath('wrong', status, `${job}.ts`));
  const { properties } = await checkProgram(program, {
    inputs: [toLocation(input)],
    run: resolveSettings({ parameters }),
    seed: COMMON_OPTIONS.seed,
    only: [name],
  });
  expect(properties).toContainEqual(expect.objectContaining({ name, status }));
}

/** Checks every property of a wrong job, and expects its mistake to be found and minimized. */
export async function expectMistake(...[job, name, status, options]: WrongJob): Promise<void> {
  const { verdict, properties } = await check(corpusPath('wrong', status, `${job}.ts`), {
    ...options,
    ...COMMON_OPTIONS,
  });
  const found = properties.find((property) => property.name === name && property.status === status);
  expect(found?.status, JSON.stringify(properties, null, 2)).toBe(status);
  if (status === 'failed') {
    expect(verdict).toBe('failed');
    expect(found?.counterexample?.records.length).toBeGreaterThan(0);
  }
  if (job.startsWith('dataset') && status === 'failed') {
    // It names the operator, and shows a Date without the tag of its encoding.
    expect(`${found?.where?.file} ${found?.message}`).toContain(`${job}.ts`);
    expect(JSON.stringify(found)).not.toContain('~m');
  }
  for (const { counterexample } of properties) {
    expect(counterexample?.records.length ?? 0).toBeLessThanOrEqual(5);
  }
}

/** Checks every property of a right job, and expects no false alarm. */
export async function expectNoAlarm(...[job, options, warnings = []]: RightJob): Promise<void> {
  const { verdict, properties } = await check(corpusPath('right', `${job}.ts`), {
    ...options,
    ...COMMON_OPTIONS,
  });
  const unexpected = properties.filter(
    ({ name, status }) => status === 'failed' || (status === 'warning' && !warnings.includes(name)),
  );
  expect(unexpected).toEqual([]);
  expect(verdict).toBe('passed');
}
