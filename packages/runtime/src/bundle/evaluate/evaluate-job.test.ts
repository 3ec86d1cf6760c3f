import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { evaluateJob } from './evaluate-job.ts';

const IN_THIS_THREAD = { optimize: true, parameters: {}, host: null };

test('a compile error keeps the hint from the bundler', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-load-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'job.ts'), `\nexport { default } from 'absent';`);
  await expect(
    evaluateJob(directory, { lisping: '', 'lisping/job': '' }, IN_THIS_THREAD),
  ).rejects.toMatchObject({
    code: 'LISPING_E_JOB_COMPILE',
    message: 'Cannot find package "absent"',
    hint: expect.stringContaining('npm install absent'),
    where: { file: expect.stringMatching(/job\.ts$/), line: 2 },
  });
});

test('top-level code that throws only when it runs again is an error of the job', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-load-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  onTestFinished(() => void Reflect.deleteProperty(Math, 'loaded'));
  const code = `import { job } from 'lisping';
    if (Math.loaded) throw new Error('again');
    Math.loaded = true;
    export default job({ map() {} });`;
  writeFileSync(join(directory, 'job.ts'), code);
  const core = import.meta.resolve('@lisping/core');
  const loading = evaluateJob(directory, { lisping: core, 'lisping/job': core }, IN_THIS_THREAD);
  await expect(loading).rejects.toMatchObject({ code: 'LISPING_E_JOB_LOAD' });
});
