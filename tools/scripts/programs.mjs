// Builds and starts the program behind `npm run bench` or `npm run soak`. The first argument selects
// the program, and the others are passed to it.
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';

const VITEST = ['vitest', 'run', '--mode=built'];
const NEW_SEED = String(randomInt(2 ** 31));

const benchmark = (path, ...nodeFlags) => ({
  project: 'benchmarks',
  command: ['node', ...nodeFlags, `benchmarks/dist/${path}.js`],
});
const fidelity = (name) => ({
  project: 'tools/fidelity',
  command: ['node', `tools/fidelity/dist/${name}.js`],
});
const tests = (path, environment) => ({
  project: 'packages/test-support',
  command: [...VITEST, path],
  environment: { LISPING_LONG: 'true', ...environment },
});
const YOUNG_SPACE = '--max-semi-space-size=32';

const PROGRAMS = {
  bench: {
    compare: benchmark('compare/main'),
    cluster: benchmark('cluster'),
    hadoop: benchmark('hadoop/main'),
    profile: benchmark('profile', YOUNG_SPACE),
    scale: {
      ...benchmark('scale/benchmarks/scale', YOUNG_SPACE, '--max-old-space-size=600'),
      project: 'benchmarks/tsconfig.scale.json',
    },
    selective: benchmark('selective'),
    'round-trips': benchmark('round-trips'),
    sim: benchmark('simulator'),
    streaming: benchmark('streaming'),
    types: benchmark('types', YOUNG_SPACE),
    webhdfs: benchmark('webhdfs'),
  },
  soak: {
    // What CI fixes or leaves out: every test with a new seed and all its cases, and then every mutant.
    fresh: [
      {
        project: 'packages/test-support',
        command: VITEST,
        environment: {
          CI: 'true',
          LISPING_ALL_CASES: 'true',
          FC_SEED: NEW_SEED,
          LISPING_CHAOS_SEED: NEW_SEED,
          LISPING_LONG: 'true',
        },
      },
      {
        project: 'packages/test-support',
        command: 'npm run -s mutants -- --schedules 3000'.split(' '),
      },
    ],
    swarm: {
      project: 'packages/test-support',
      command: ['node', 'tools/scripts/swarm.mjs', '100000', '--seed', NEW_SEED],
    },
    exhaustive: {
      // A reference to test-support would keep the search from compiling its own copy of sim.
      project: ['packages/test-support', 'tools/exhaustive'],
      command: ['node', 'tools/exhaustive/dist/tools/exhaustive/main.js'],
    },
    hadoop: fidelity('main'),
    yarn: fidelity('on-yarn'),
    clusters: fidelity('on-clusters'),
    webhdfs: tests('packages/hdfs/test/', {
      LISPING_ALL_CASES: 'true',
      LISPING_FAULTED_OPERATIONS: '10000',
      LISPING_FAULT_SEED: NEW_SEED,
    }),
    engines: tests('packages/cli/test/engines/', { LISPING_ALL_CASES: 'true' }),
    failures: tests('packages/cli/test/submit/failures.test.ts', { LISPING_FAILURES: 'all' }),
    chaos: tests('packages/cli/test/cluster/chaos.test.ts', { LISPING_CHAOS_RUNS: '100' }),
  },
};

/** Exits if the command fails. The caller's variables override `environment`. */
function execute([file, ...args], environment = {}) {
  const env = { ...environment, ...process.env };
  const { status, error } = spawnSync(file, args, { stdio: 'inherit', env });
  if (error !== undefined) throw error;
  if (status !== 0) process.exit(status ?? 1);
}

const [script, ...args] = process.argv.slice(2);
const programs = PROGRAMS[script];
const given = args[0]?.startsWith('-') === false ? args.shift() : undefined;
if (given !== undefined && !Object.hasOwn(programs, given)) {
  console.error(`Unknown program "${given}". Choose one of: ${Object.keys(programs).join(', ')}`);
  process.exit(2);
}
const defaults = script === 'bench' ? ['compare'] : Object.keys(programs);
execute(['npm', 'run', '-s', 'build']);
const names = given === undefined ? defaults : [given];
for (const { project, command, environment = {} } of names.flatMap((name) => programs[name])) {
  execute(['tsc', '-b', project].flat());
  // Printing the variables, among them a random seed, lets a failure be repeated.
  for (const [name, value] of Object.entries(environment))
    console.error(`${name}=${process.env[name] ?? value}`);
  execute([...command, ...args], environment);
}
