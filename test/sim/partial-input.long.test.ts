// `lisping sim` on a dataset whose input is too large for memory.
import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { useSandbox, parseJson } from '../support/lisping.ts';

/** 20 MB in all. */
const LINES = 2000;
const program = (steps: string): string => `import { lines, read } from 'lisping';
const fail = () => { throw new Error('no'); };
export default read('t', lines()).map((line) => parseInt(line))${steps};`;

const sandbox = useSandbox({
  'large.txt': Array.from({ length: LINES }, (_, n) => `${`${n}`.padEnd(9999)}\n`).join(''),
  'last.ts': program(`.filter((n) => n === ${LINES - 1})`),
  'total.ts': program(
    `.aggregate((a) => ({ n: a.count() })).map(({ n }) => n === ${LINES} || fail())`,
  ),
  'row.ts': program('.map((n) => n === 7 && fail())'),
});

const sim = (job: string, ...flags: string[]) =>
  sandbox.lisping('sim', job, '--input=large.txt', '--replicas=2', '--seed=s', ...flags);

test('simulates the start of the input, says so, and replays it', async () => {
  const result = parseJson(await sim('last.ts', '--strict', '--json'));
  expect(result).toMatchObject({ verdict: 'passed', output: { records: 0 }, warnings: [] });
  expect(result['inputShare']).toBeCloseTo(0.84, 1);
  const { code, stdout } = await sandbox.lisping('replay', String(result['replay']), 'last.ts');
  expect(code).toBe(0);
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain('start of each table was simulated, 83% in all');
});

test('--output needs --sample all', async () => {
  const refused = await sim('total.ts', '--output=out');
  expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining('--sample all') });
  await sim('total.ts', '--output=out', '--sample=all');
  expect(Object.values(sandbox.readDirectory('out')).join('')).toBe('true\n');
});

test.each([
  ['total.ts', 'inconclusive', 'LISPING_E_INCONCLUSIVE'],
  ['row.ts', 'failed', 'LISPING_E_JOB_THREW'],
])('the error of %s is %s, also in a replay', async (job, verdict, code) => {
  const result = await sim(job, '--json');
  expect(result.code).toBe(1);
  const found = parseJson(result);
  expect(found).toMatchObject({ verdict, error: { code, where: { file: job } } });
  const { replay } = (found['shrunk'] ?? found) as { replay: string };
  writeFileSync(sandbox.file('id.replay'), replay);
  const replayed = await sandbox.lisping('replay', 'id.replay', job, '--json');
  expect(parseJson(replayed)).toMatchObject({ verdict });
});
