// Compares the ranks with the powers of the dense transition matrix.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { lisping } from '@lisping/test-support/cli';

const example = import.meta.dirname;
const input = join(example, 'input/links.csv');

function stationaryDistribution(): Map<string, number> {
  const links = readFileSync(input, 'utf8').trim().split('\n').slice(1);
  const pages = [...new Set(links.flatMap((link) => link.split(',')))];
  const matrix = pages.map((from) => {
    const linked = pages.filter((to) => links.includes(`${from},${to}`));
    const targets = linked.length > 0 ? linked : pages;
    return pages.map(
      (to) => 0.15 / pages.length + (targets.includes(to) ? 0.85 / targets.length : 0),
    );
  });
  let ranks = matrix[0]!;
  for (let power = 0; power < 200; power++)
    ranks = pages.map((_, to) =>
      ranks.reduce((sum, rank, from) => sum + rank * matrix[from]![to]!, 0),
    );
  return new Map(pages.map((page, at) => [page, ranks[at]!]));
}

test('the ranks are the stationary distribution, highest first', () => {
  const { exit, stdout, stderr } = lisping('run', example, '--input', input, '--output', '-');
  expect(exit, stderr).toBe(0);
  const rows = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { page: string; rank: number });
  const expected = [...stationaryDistribution()].sort(([, a], [, b]) => b - a);
  expect(rows).toEqual(expected.map(([page, rank]) => ({ page, rank: expect.closeTo(rank, 3) })));
  expect(rows.reduce((sum, { rank }) => sum + rank, 0)).toBeCloseTo(1, 12);
});
