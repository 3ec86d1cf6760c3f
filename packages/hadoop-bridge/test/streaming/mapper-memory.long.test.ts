// A fold that keeps a substring of a record must not retain the whole input chunk behind it. A
// typical mapper has a 256 MB heap and reads a 128 MB block.
import { job } from '@lisping/core';
import { expect, test } from 'vitest';
import { prepareJob } from '../support/children.ts';

const LINES = 200_000; // 128 bytes each; V8 doubles that, because every chunk has a non-Latin-1 character
const EVERY = 1000;
const SOURCE = `import { job } from 'lisping';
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

test.each([
  ['a string', 'line.slice(6)'],
  ['strings nested in an object', '{ lines: [[line.slice(6), 1]] }'],
])('a fold that keeps %s does not retain the input', { timeout: 60_000 }, async (_what, kept) => {
  const children = await prepareJob(SOURCE.replace('KEPT', kept), job({ map() {}, reduce() {} }));
  const line = (at: number): string => {
    const begins = at % EVERY === 0 ? 'ERROR …' : 'fine';
    return `${at * 128}\t${begins.padEnd(110, 'x')}`;
  };
  const input = `${Array.from({ length: LINES }, (_, at) => line(at)).join('\n')}\n`;
  const { code, out } = children.map(input, { NODE_OPTIONS: '--max-old-space-size=40' });
  children.remove();
  expect(code).toBe(0);
  expect(JSON.parse(out.split('\t')[1] ?? '')).toHaveLength(LINES / EVERY);
});
