// The options that `run({ on })` refuses before it connects to a cluster.
import { job, run } from 'lisping';
import { expect, test } from 'vitest';

const ON = { on: '127.0.0.1:1', secretFile: 'secret' };

test.each([
  [{ ...ON, workers: 2 }, 'Cannot use --workers with --on'],
  [{ ...ON, maxMemory: 64 }, 'Cannot use --max-memory with --on'],
  [{ on: ON.on }, '--on requires --secret-file'],
  [{ secretFile: 'secret' }, '--secret-file requires --on'],
  [{ attach: 'id' }, '--attach requires --on'],
])('refuses %j', async (options, message) => {
  await expect(run('count.ts', options)).rejects.toMatchObject({
    code: 'LISPING_E_USAGE',
    message,
  });
});

test('refuses a job object', async () => {
  await expect(run(job({ map() {} }), ON)).rejects.toThrow('A job object cannot run on a cluster');
});
