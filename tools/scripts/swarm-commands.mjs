// The part of `npm run swarm` that searches as users do, through `simulate()`: the built-in word
// count of `lisping sim --faults swarm`, with its 200 maps and 16 reduces, and a dataset.
import { createHash } from 'node:crypto';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { simulate } from 'lisping';

const DATASET = fileURLToPath(new URL('swarm-dataset.mjs', import.meta.url));

const rows = (length, row) => Array.from({ length }, (_, index) => row(index));

const PROGRAMS = {
  'word count': { program: { builtIn: 'word-count' }, argument: '' },
  dataset: {
    program: DATASET,
    argument: ` ${relative('.', DATASET)}`,
    input: {
      items: rows(60, (item) => ({ item, aisle: item % 7 })),
      sales: rows(300, (index) => ({ item: (index * index) % 61, quantity: 1 + (index % 5) })),
    },
  },
};

/** Runs a batch on a number of replicas that its seed draws from the range. */
export async function runCommandBatch({ name, replicas: [least, most] }, seed, schedules) {
  const { program, argument, input } = PROGRAMS[name];
  const draw = createHash('sha256').update(seed).digest().readUInt32BE();
  const replicas = least + (draw % (most - least + 1));
  const result = await simulate(program, {
    input,
    replicas,
    seed,
    schedules,
    faults: 'swarm',
    keepGoing: true,
    shrink: false,
    workers: 1,
  });
  const heading = `Violation on "${name}", ${replicas} replicas, seed ${JSON.stringify(seed)}`;
  const violations = result.failures.map(
    ({ check, count, replay }) =>
      `${heading}\n  ${check}, in ${count} of ${schedules} schedules\n  lisping replay ${replay}${argument}`,
  );
  // A property or the test of determinism can fail although every schedule has passed.
  if (result.verdict !== 'passed' && violations.length === 0)
    violations.push(`${heading}\n  ${result.error.message}`);
  const { events, faults } = result;
  return { schedules, events, faults, marks: {}, excuses: {}, violations };
}
