// Tries every placement of up to two faults in a set of tiny clusters. Exits with 1 at the first
// violation, and prints its minimized schedule.
//
//   npm run -s soak -- exhaustive [--max-faults 0|1|2] [--workers N]
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { formatCount, plural, requireInteger } from '@lisping/core';
import { variantOptions, VARIANTS } from '@lisping/test-support/variants';
import { shrink, simulate } from '../../packages/sim/src/simulator/index.ts';
import { searchExhaustively, type ExhaustiveResult } from './threaded-search.ts';

function printCounts({ variants }: ExhaustiveResult): void {
  for (const { variant, schedules } of variants) {
    const title = VARIANTS.find(({ name }) => name === variant)?.title;
    console.log(`${variant.padEnd(24)}${formatCount(schedules).padStart(10)}  ${title}`);
  }
  const total = (key: 'schedules' | 'states' | 'pruned'): string =>
    formatCount(variants.reduce((sum, counts) => sum + counts[key], 0));
  const seconds = Math.round(performance.now() / 1000);
  console.log(
    `\n${total('schedules')} schedules (${total('pruned')} pruned) and ${total('states')} states in ${seconds} s`,
  );
}

/** Prints the faults in the form that regressions.test.ts takes. */
function printFailure({
  variant,
  checker,
  faults,
}: NonNullable<ExhaustiveResult['failing']>): void {
  console.log(`Check ${checker} failed in variant ${variant}: ${JSON.stringify(faults)}`);
  const options = { ...variantOptions(variant), faults };
  const { failing } = simulate(options);
  const shrunk = failing === undefined ? null : shrink(options, failing);
  if (shrunk === null) return;
  const { replicas, maps, reduces } = shrunk;
  const size = [plural(replicas, 'replica'), plural(maps, 'map'), plural(reduces, 'reduce')];
  console.log(`\nMinimized to ${size.join(', ')}: ${JSON.stringify(shrunk.faults)}`);
  for (const { at, node, text } of shrunk.timeline)
    console.log(`${(at / 1e6).toFixed(3).padStart(9)} s  ${node.padEnd(10)}  ${text}`);
}

const { values } = parseArgs({
  options: { 'max-faults': { type: 'string', default: '2' }, workers: { type: 'string' } },
});
const maxFaults = ['0', '1', '2'].indexOf(values['max-faults']);
if (maxFaults === -1) throw new Error('--max-faults must be 0, 1 or 2');
const workers = Number(values.workers ?? availableParallelism());
requireInteger('--workers', workers, 1);

const showStatus = (text: string): void => {
  if (process.stderr.isTTY) process.stderr.write(`\r\x1b[K${text}`);
};
const result = await searchExhaustively(maxFaults, workers, ({ variant, jobs, branches }) =>
  showStatus(
    branches.total === 0
      ? `First fault: ${jobs.done} of ${jobs.total} variants`
      : `Second fault (${variant}): ${branches.done} of ${branches.total} branches`,
  ),
);
showStatus('');
printCounts(result);
if (result.failing === null) {
  console.log('No violation');
} else {
  printFailure(result.failing);
  process.exitCode = 1;
}
