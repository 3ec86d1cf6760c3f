// The test that `--as-test` writes must fail while the bug exists, and pass once it is fixed.
import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { parseJson, createSandbox } from '../../support/lisping.ts';
import { expectFailureUntilFixed, LONG_BUG_NAMES, replayOf } from '../support/regression-tests.ts';

test('the tests of sim and check fail until the job is fixed', async () => {
  await expectFailureUntilFixed(LONG_BUG_NAMES);
});

test('an existing file is not replaced', async () => {
  const sandbox = createSandbox({ 'old.test.ts': 'old' });
  onTestFinished(() => sandbox.remove());
  const id = replayOf(parseJson(await sandbox.lisping('sim', '--replicas=2', '--json')));
  const again = await sandbox.lisping('replay', id, '--as-test', 'old.test.ts', '--json');
  expect(parseJson(again)).toMatchObject({ error: { code: 'LISPING_E_FILE' } });
  expect(readFileSync(sandbox.file('old.test.ts'), 'utf8')).toBe('old');
});
