// The memory of a Streaming child does not grow with its input. A typical mapper has a heap of
// 256 MB, and reads a block of 128 MB.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { job } from '@lisping/core';
import { prepareJob, type PreparedJob } from '../support/children.ts';

const VALUES = 2_000_000;
const GROWTH_MAX = 32 * 1024; // KiB of uncollected garbage; holding the values would take more
/** Emits the sum of the values and the peak resident memory of its process. */
const SUMMING = `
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
  children = await prepareJob(SUMMING, job({ map() {}, reduce() {} }));
});
afterAll(() => children.remove());

/** Reduces one group of the given size. The peak is in KiB. */
function reduced(values: number): [sum: number, peak: number] {
  const { out, code, log } = children.reduce('one key\t1\n'.repeat(values));
  expect([code, ...log.filter((line) => /^lisping:(?!order:)/.test(line))]).toEqual([0]);
  const [sum, peak] = out.trimEnd().split('\t').map(Number);
  return [sum!, peak!];
}

test(`reduces ${VALUES} values of one key in constant memory`, { tags: 'needs-proc' }, () => {
  const [, empty] = reduced(1);
  const [sum, full] = reduced(VALUES);
  expect(sum).toBe(VALUES);
  expect(full - empty).toBeLessThan(GROWTH_MAX);
});

// 128 bytes each; V8 doubles that, because every chunk has a non-Latin-1 character.
const LINES = 200_000;
const EVERY = 1000;
const FOLDING = `import { job } from 'lisping';
const all = {
  start: () => [],
  add: (list, found) => (list.push(found), list),
  merge: (a, b) => [...a, ...b],
};
export default job({
  map(line, emit) { if (line.startsWith('ERROR')) emit('errors', KEPT); },
  combine: all,
  reduce() {},
});
`;

// A substring of a record must not retain the whole chunk of input behind it.
test.each([
  ['a string', 'line.slice(6)'],
  ['strings nested in an object', '{ lines: [[line.slice(6), 1]] }'],
])('a fold that keeps %s does not retain the input', async (_what, kept) => {
  const mapper = await prepareJob(FOLDING.replace('KEPT', kept), job({ map() {}, reduce() {} }));
  const line = (at: number): string => {
    const begins = at % EVERY === 0 ? 'ERROR …' : 'fine';
    return `${at * 128}\t${begins.padEnd(110, 'x')}`;
  };
  const input = `${Array.from({ length: LINES }, (_, at) => line(at)).join('\n')}\n`;
  const { code, out } = mapper.map(input, { NODE_OPTIONS: '--max-old-space-size=40' });
  mapper.remove();
  expect(code).toBe(0);
  expect(JSON.parse(out.split('\t')[1] ?? '')).toHaveLength(LINES / EVERY);
});
