// The driver raises some errors outside the thread that has evaluated the job file. They must still
// point into that file.
import { run } from 'lisping';
import { expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({
  'endless.ts': `import { fromRows } from 'lisping';
export default fromRows([1])
  .iterate((rows) => rows, { maxIterations: 1, changes: (rows) => rows });`,
});

test("an error of the driver has the file and the line of the user's call", async () => {
  await expect(run(sandbox.file('endless.ts'), { workers: 1 })).rejects.toMatchObject({
    code: 'LISPING_E_ITERATIONS',
    where: { file: expect.stringMatching(/endless\.ts$/), line: 3 },
  });
});
