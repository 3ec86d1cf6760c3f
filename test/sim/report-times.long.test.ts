// The times in the report of a simulation, read without a browser.
import { expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';
import { readReport } from '../support/run-report.ts';

const sandbox = useSandbox({
  'in/left.txt': 'a\na\nb\nc\n'.repeat(50),
  'in/right.txt': 'a\nb\nd\n',
  'join.ts': `
import { lines, read } from 'lisping';
export default read('left', lines())
  .semiJoin(read('right', lines()), (line) => line, (line) => line)
  .distinct();`,
});

test.each([
  [1, /the job took ([\d.]+) s/],
  [2, /^showing the slowest schedule .* took ([\d.]+) s/m],
])("the boxes of the passes add up to the job's time, with --schedules %i", async (count, fact) => {
  const flags = `--input in --replicas 3 --fail-rate 0.5 --seed 1 --schedules ${count}`;
  await sandbox.lisping('sim', 'join.ts', ...flags.split(' '), '--report', 'sim.html');
  const { graph, headline, facts } = readReport(sandbox.file('sim.html'));
  const boxes = graph.filter(({ pass }) => pass !== null).map((node) => node.facts);
  expect(boxes[0]?.[0]).toBe('broadcast');
  const total = boxes.reduce((sum, [, time = '']) => sum + Number.parseFloat(time), 0);
  expect(total.toFixed(1)).toBe(fact.exec([headline, ...facts].join('\n'))?.[1]);
});
