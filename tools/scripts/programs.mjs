// Builds Lisping, and starts the program behind `npm run bench` or `npm run soak`. The first
// argument selects the program, and the others are passed to it.
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';

const NEW_SEED = String(randomInt(2 ** 31));

const YOUNG_SPACE = '--max-semi-space-size=32';

/** The arguments of Node for each program. */
const PROGRAMS = {
  bench: {
    compare: ['benchmarks/compare/main.ts'],
    cluster: ['benchmarks/cluster.ts'],
    growth: ['benchmarks/growth/main.ts'],
    hadoop: ['benchmarks/hadoop/main.ts'],
    machines: ['benchmarks/machines/main.ts'],
    profile: [YOUNG_SPACE, 'benchmarks/profile.ts'],
    scale: [YOUNG_SPACE, '--max-old-space-size=600', 'benchmarks/scale.ts'],
    selective: ['benchmarks/selective.ts'],
    'round-trips': ['benchmarks/round-trips.ts'],
    sim: ['benchmarks/simulator.ts'],
    streaming: ['benchmarks/streaming.ts'],
    types: [YOUNG_SPACE, 'benchmarks/types.ts'],
    webhdfs: ['benchmarks/webhdfs.ts'],
  },
  soak: {
    swarm: ['tools/scripts/swarm.mjs', '50000', '--seed', NEW_SEED],
    exhaustive: ['tools/exhaustive/main.ts'],
    hadoop: ['tools/fidelity/src/main.ts'],
    yarn: ['tools/fidelity/src/on-yarn.ts'],
    clusters: ['tools/fidelity/src/on-clusters.ts'],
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
for (const name of names) execute(['node', ...programs[name], ...args]);
