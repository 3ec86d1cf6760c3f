// Checks a corpus of jobs: common mistakes in wrong/, and correct jobs that resemble them in right/.
// LISPING_CORPUS_SEED selects another seed.
import { existsSync, readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type * as Lisping from 'lisping';
import { expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';

// Worker threads need the built package, whereas vitest would resolve an import to the sources.
const { check } = createRequire(import.meta.url)('lisping') as typeof Lisping;

type Options = NonNullable<Parameters<typeof check>[1]>;
type Property = Awaited<ReturnType<typeof check>>['properties'][number];

const seed = process.env['LISPING_CORPUS_SEED'] ?? 'corpus';
/** The static checks compile these jobs. No verdict may depend on the speed of the machine. */
const COMMON = { seed, types: false, timeLimit: 600 };
const here = (...names: string[]): string => join(import.meta.dirname, ...names);
const sandbox = useSandbox({});

const LOG = { input: here('testdata/access.txt') };
const EVENTS = { input: here('testdata/events.jsonl') };
const REVIEWS = { input: here('testdata/reviews.txt') };
const ORDERS = { input: here('testdata/shop/orders.csv') };
const SHOP = { input: here('testdata/shop') };

const WRONG: [job: string, Property['name'], Property['status'], Options][] = [
  ['split-on-commas', 'runs', 'failed', ORDERS],
  ['landing-page', 'value-order', 'failed', LOG],
  ['unsorted-join', 'value-order', 'failed', SHOP],
  ['float-revenue', 'value-order', 'failed', ORDERS],
  ['count-after-fold', 'splits', 'failed', LOG],
  ['count-with-setup', 'splits', 'failed', LOG],
  ['skip-header', 'splits', 'warning', ORDERS],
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
  ['error-log', 'side-effects', 'failed', { ...LOG, parameters: { log: sandbox.file('log') } }],
  ['push-metrics', 'side-effects', 'failed', LOG],
  ['dataset-row-numbers', 'purity', 'failed', ORDERS],
  ['dataset-truncated-date', 'purity', 'failed', ORDERS],
  ['dataset-running-maximum', 'state', 'failed', ORDERS],
  ['dataset-table-from-map', 'state', 'failed', SHOP],
  ['dataset-lowercased-late', 'key-equality', 'warning', REVIEWS],
  ['dataset-first-order', 'fold', 'failed', ORDERS],
];

/** A right job gets no warnings other than those listed. */
const RIGHT: [job: string, Options, warnings?: Property['name'][]][] = [
  ['memoized', LOG],
  ['deduplicated-early', LOG, ['state']],
  ['mean', ORDERS],
  ['landing-page', LOG],
  ['slowest-three', LOG],
  ['visitors', LOG],
  ['in-mapper-combining', LOG],
  ['random-sample', LOG, ['splits']],
  ['buffered-join', SHOP, ['value-order', 'group-memory']],
  ['side-file', { ...ORDERS, files: { rates: here('testdata/rates.json') } }],
  ['strict-parser', LOG],
  ['folded-words', REVIEWS],
  ['timed', { ...EVENTS, env: { REGION: 'eu' } }],
  ['dataset-logged', ORDERS, ['environment']],
  ['dataset-recounted', REVIEWS],
  ['dataset-shop', { ...SHOP, reduces: 2 }],
];

const example = (...names: string[]): string => here('../../../../examples', ...names);
const EXAMPLES = readdirSync(example()).filter((name) => existsSync(example(name, 'job.ts')));

test.each(WRONG)('wrong/%s: %s is %s', async (job, name, status, options) => {
  const { verdict, properties } = await check(here('wrong', status, `${job}.ts`), {
    ...options,
    ...COMMON,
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
});

test.each(RIGHT)('right/%s passes', async (job, options, warnings = []) => {
  const { verdict, properties } = await check(here('right', `${job}.ts`), {
    ...options,
    ...COMMON,
  });
  const unexpected = properties.filter(
    ({ name, status }) => status === 'failed' || (status === 'warning' && !warnings.includes(name)),
  );
  expect(unexpected).toEqual([]);
  expect(verdict).toBe('passed');
});

test.each(EXAMPLES)('examples/%s passes', async (name) => {
  const input = example(name, 'input');
  const result = await check(example(name, 'job.ts'), { input, ...COMMON });
  expect(result.error).toBeUndefined();
  expect(result.verdict).toBe('passed');
});

test('the tables list every job of the corpus', () => {
  const listed = [
    ...WRONG.map(([job, , status]) => join('wrong', status, `${job}.ts`)),
    ...RIGHT.map(([job]) => join('right', `${job}.ts`)),
  ];
  const files = readdirSync(here(), { recursive: true, encoding: 'utf8' });
  const jobs = files.filter((file) => /^(wrong|right)\b.*\.ts$/.test(file));
  expect(new Set(listed)).toEqual(new Set(jobs));
});
