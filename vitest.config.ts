// Tests import the TypeScript sources instead of dist, so they never see a stale build. Tests of the
// command line spawn the built program, which is why `npm test` builds first.
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { RUNS_LONG } from './packages/test-support/src/hadoop/runs-long.ts';
import { seedOfCommit } from './packages/test-support/src/rotation.ts';
import { skippedTestsReporter } from './tools/long-tests.ts';
import { SlowestFirst } from './tools/slowest-first.ts';

const source = (path: string): string =>
  fileURLToPath(new URL(`packages/${path}.ts`, import.meta.url));

// Set by .ci/run, which counts the tests from this file.
const jsonFile = process.env['LISPING_TEST_JSON'];

// Extra certificates triple Node's start-up time, and the tests start thousands of processes. Those
// that reach the npm registry get them back from `REGISTRY_ENV` in test-support.
process.env['LISPING_REGISTRY_CA_CERTS'] ??= process.env['NODE_EXTRA_CA_CERTS'] ?? '';
delete process.env['NODE_EXTRA_CA_CERTS'];

// The commit seeds the property tests, so a second run repeats the first, and each commit tries other cases.
process.env['FC_SEED'] ??= String(seedOfCommit());

export default defineConfig({
  resolve: {
    alias: [
      { find: /^@lisping\/([\w-]+)$/, replacement: source('$1/src/index') },
      { find: /^@lisping\/bundle\/(load|analysis)$/, replacement: source('bundle/src/$1/index') },
      { find: /^@lisping\/bundle\/([\w-]+)$/, replacement: source('bundle/src/$1') },
      { find: /^@lisping\/host\/instruments$/, replacement: source('host/src/instruments') },
      { find: /^@lisping\/runtime\/task$/, replacement: source('runtime/src/task/index') },
      { find: /^@lisping\/protocol\/limits$/, replacement: source('protocol/src/limits') },
      { find: /^@lisping\/hdfs\/task$/, replacement: source('hdfs/src/task') },
      {
        find: /^@lisping\/formats\/decompress$/,
        replacement: source('formats/src/compression/decompress'),
      },
      { find: /^@lisping\/formats\/preview$/, replacement: source('formats/src/preview/preview') },
      { find: /^@lisping\/formats\/tables$/, replacement: source('formats/src/tables/index') },
      {
        find: /^@lisping\/formats\/partitions$/,
        replacement: source('formats/src/schema/partitions'),
      },
      {
        find: /^@lisping\/test-support\/(hadoop|mutation)$/,
        replacement: source('test-support/src/$1/index'),
      },
      { find: /^@lisping\/test-support\/(\w+)$/, replacement: source('test-support/src/$1') },
      { find: /^lisping$/, replacement: source('cli/src/index') },
      { find: /^lisping\/(job|sim)$/, replacement: source('cli/src/$1') },
    ],
  },
  test: {
    include: [
      'packages/*/{src,test}/**/*.test.ts',
      'examples/**/*.test.ts',
      'benchmarks/**/*.test.ts',
      'tools/**/*.test.ts',
    ],
    exclude: ['**/node_modules/**', '**/dist/**'],
    globalSetup: 'packages/test-support/src/hadoop/test-run.ts',
    setupFiles: 'tools/seed-properties.ts',
    // This only catches hangs. It is generous because machine speeds vary widely.
    testTimeout: 300_000,
    // Hadoop tests mostly wait, and vitest would use only one worker on two cores.
    maxWorkers: Math.max(2, availableParallelism() - 1),
    sequence: { sequencer: SlowestFirst },
    tags: [{ name: 'long', description: 'skipped by `npm cit`', skip: !RUNS_LONG }],
    // Isolation would reload the simulator for every test file.
    isolate: false,
    reporters: ['default', skippedTestsReporter, ...(jsonFile === undefined ? [] : ['json'])],
    ...(jsonFile === undefined ? {} : { outputFile: { json: jsonFile } }),
  },
});
