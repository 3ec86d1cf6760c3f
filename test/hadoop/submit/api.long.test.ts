// How the public `submit()` loads a job file and the Hadoop bridge.
import { execFile } from 'node:child_process';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import type * as Lisping from 'lisping';
import { expect, test } from 'vitest';
import { WORD_COUNT } from '../../support/jobs.ts';
import { useSandbox } from '../../support/lisping.ts';

// A job file needs the built package, whereas vitest would resolve an import to the sources.
const { submit } = createRequire(import.meta.url)('lisping') as typeof Lisping;

const sandbox = useSandbox({ 'job.ts': WORD_COUNT });

const file = sandbox.file('job.ts');

test('takes a file URL, and rejects a NameNode without a scheme', async () => {
  const result = submit(pathToFileURL(file), { input: 'a', output: 'z', nameNode: 'namenode' });
  await expect(result).rejects.toMatchObject({
    code: 'LISPING_E_CONFIG',
    message: 'Invalid NameNode URL "namenode"',
  });
});

test('importing the package does not load the Hadoop bridge', async () => {
  // The loader reads each script of the bundle, and a comment in the script names each of its
  // modules.
  const program = `import fs from 'node:fs';
    import { syncBuiltinESMExports } from 'node:module';
    const { readFileSync } = fs;
    fs.readFileSync = (...args) => {
      const content = readFileSync(...args);
      if (content.includes('/hadoop-bridge/dist/submit/')) throw new Error('loaded the bridge');
      return content;
    };
    syncBuiltinESMExports();
    const { submit } = await import('lisping');
    await submit().catch((error) => console.log(error.message));`;
  const args = ['--input-type=module', '--eval', program];
  const { stdout } = await promisify(execFile)(process.execPath, args, {
    cwd: import.meta.dirname,
  });
  expect(stdout).toBe('loaded the bridge\n');
});
