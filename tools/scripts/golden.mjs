// Checks that fixed seeds give the recorded trace hashes, on any machine and any version of Node.
//   node tools/scripts/golden.mjs            compare with packages/sim/testdata/simulator/golden-hashes.json
//   node tools/scripts/golden.mjs --record   rewrite that file; say in the commit why the hashes changed
// It runs against the build, so `npm run build` must come first.
import { readFileSync, writeFileSync } from 'node:fs';
import { referenceWorkload, simulate, swarmFaults, swarmKnobs } from '@lisping/sim';

const FILE = new URL('../../packages/sim/testdata/simulator/golden-hashes.json', import.meta.url);

/** Replicas, reduces, the faults (a fail rate or the swarm) and the number of schedules. */
const RUNS = [
  [3, 1, 0.1, 1],
  [1, 3, 0, 1],
  [10, 16, 0.5, 4],
  [50, 16, 0.1, 4],
  [25, 64, 1, 2],
  [200, 16, 0.1, 2],
  [3, 3, 'swarm', 15],
  [10, 3, 'swarm', 15],
  [50, 16, 'swarm', 6],
];

const workload = referenceWorkload();

// One call per run: its hash covers all of its schedules, and they share the results of user code.
const actual = RUNS.map(([replicas, reduces, faults, schedules], index) => {
  const seed = `golden-${index}`;
  const { verdict, checks, error, traceHash } = simulate({
    ...workload,
    jobName: 'word-count',
    replicas,
    slots: 2,
    reduces,
    ...(faults === 'swarm'
      ? { failRate: 0, faults: swarmFaults, knobs: swarmKnobs }
      : { failRate: faults, faults: null }),
    seed,
    schedules,
    keepGoing: false,
    parameters: {},
    memo: true,
  });
  if (verdict !== 'passed') {
    const reason = checks.find(({ ok }) => !ok)?.detail ?? error?.message;
    console.log(`Seed ${seed} did not pass (${verdict}): ${reason}`);
    process.exit(1);
  }
  return JSON.stringify({ seed, replicas, reduces, faults, schedules, traceHash });
});

if (process.argv.includes('--record')) {
  writeFileSync(FILE, `[\n  ${actual.join(',\n  ')}\n]\n`);
  console.log(`Recorded ${actual.length} hashes. Say in the commit why they changed.`);
} else {
  const expected = JSON.parse(readFileSync(FILE, 'utf8')).map((run) => JSON.stringify(run));
  const matches = actual.filter((run, index) => {
    if (run !== expected[index]) console.log(`Expected ${expected[index]}\n     got ${run}`);
    return run === expected[index];
  });
  console.log(`${matches.length} of ${actual.length} hashes match on Node ${process.version}`);
  if (matches.length < actual.length) {
    console.log('If the change is intended, run `npm run -s golden -- --record`.');
    process.exitCode = 1;
  }
}
