// A reducer streams the values of a group, so its memory use does not grow with the group size.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { job } from '@lisping/core';
import { prepareJob, type PreparedJob } from '../support/children.ts';

const VALUES = 2_000_000;
const GROWTH_MAX = 32 * 1024; // KiB of uncollected garbage; holding the values would take more
/** Emits the sum of the values and the peak resident memory of its process. */
const SOURCE = `
  import { readFileSync } from 'node:fs';
  import { job } from 'lisping';
  export default job({
    map() {},
    reduce(key, values, emit) {
      let n = 0;
      for (const value of values) n += value;
      const [, peak] = /^VmHWM:\\s*(\\d+) kB$/m.exec(readFileSync('/proc/self/status', 'utf8'));
      emit(n, Number(peak));
    },
  });
`;

let children: PreparedJob;
beforeAll(async () => {
  children = await prepareJob(SOURCE, job({ map() {}, reduce() {} }));
});
afterAll(() => children.remove());

/** Reduces one group of the given size. The peak is in KiB. */
function reduced(values: number): [sum: number, peak: number] {
  const { out, code, log } = children.reduce('one key\t1\n'.repeat(values));
  expect([code, ...log.filter((line) => /^lisping:(?!order:)/.test(line))]).toEqual([0]);
  const [sum, peak] = out.trimEnd().split('\t').map(Number);
  return [sum!, peak!];
}

test(
  `reduces ${VALUES} values of one key in constant memory`,
  { tags: ['long', 'needs-proc'], timeout: 120_000 },
  () => {
    const [, empty] = reduced(1);
    const [sum, full] = reduced(VALUES);
    expect(sum).toBe(VALUES);
    expect(full - empty).toBeLessThan(GROWTH_MAX);
  },
);
