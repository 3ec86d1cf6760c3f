import { expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({
  'map-1': 'a\nb\n',
  'job.mjs': `import { job } from 'lisping';
export default job({
  map(line, emit, context) { if (line === context.parameter('map', '')) throw new Error('no'); emit(line, 1); },
  reduce(key) { if (key === 'b') throw new Error('no'); },
});`,
});

const RUN = ['run', 'job.mjs', '--input', 'map-1', '--output', 'out'];

test(
  'an error shows its record or its key, even if the input is named like a task',
  { tags: 'long' },
  async () => {
    expect((await sandbox.lisping(...RUN, '--param', 'map=b')).stderr).toContain(
      'map-1 at byte 2: "b"',
    );
    expect((await sandbox.lisping(...RUN)).stderr).toContain('"b" (key 2 of reduce-0)');
  },
);

test('a parameter with the reserved prefix is a usage error', async () => {
  const { code, stderr } = await sandbox.lisping(...RUN, '--param', 'lisping.sample=x');
  expect(stderr).toContain('uses the reserved prefix');
  expect(code).toBe(2);
});
