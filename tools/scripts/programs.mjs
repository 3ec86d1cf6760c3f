// Builds and starts the program behind `npm run bench` or `npm run soak`. The first argument
// selects the program, and the others are passed to it.
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';

const NEW_SEED = String(randomInt(2 ** 31));

const benchmark = (path, ...nodeFlags) => ({
  project: 'benchmarks',
  command: ['node', ...nodeFlags, `benchmarks/dist/${path}.js`],
});
const fidelity = (name) => ({
  project: 'tools/fidelity',
  command: ['node', `tools/fidelity/dist/${name}.js`],
});
const YOUNG_SPACE = '--max-semi-space-size=32';

const PROGRAMS = {
  bench: {
    compare: benchmark('compare/main'),
    cluster: benchmark('cluster'),
    growth: benchmark('growth/main'),
    hadoop: benchmark('hadoop/main'),
    machines: benchmark('machines/main'),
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
    swarm: {
      project: 'packages/test-support',
      command: ['node', 'tools/scripts/swarm.mjs', '50000', '--seed', NEW_SEED],
    },
    exhaustive: {
      // A reference to test-support would keep the search from compiling its own copy of sim.
      project: ['packages/test-support', 'tools/exhaustive'],
      command: ['node', 'tools/exhaustive/dist/tools/exhaustive/main.js'],
    },
    hadoop: fidelity('main'),
    yarn: fidelity('on-yarn'),
    clusters: fidelity('on-clusters'),
  },
};

/** Exits if the command fails. */
function execute([file, ...args]) {
  const { status, error } = spawnSync(file, args, { stdio: 'inherit' });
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
for (const { project, command } of names.map((name) => programs[name])) {
  execute(['tsc', '-b', project].flat());
  execute([...command, ...args]);
}
