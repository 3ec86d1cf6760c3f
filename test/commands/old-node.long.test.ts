// On a Node that is too old, the command fails before it loads any of its code.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseJson, useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({});

test('the command names the version of Node that the manifest requires', async () => {
  const manifest = readFileSync(new URL('../../package.json', import.meta.url), 'utf8');
  const needed = Number(/"node": ">=(\d+)/.exec(manifest)?.[1]);
  const preload = `Object.defineProperty(process.versions, 'node', { value: '${needed - 1}.9.0' })`;
  const env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(preload)}` };
  const message = `Lisping needs Node ${needed} or later, but this is Node ${needed - 1}.9.0`;
  const asText = await sandbox.startWithEnv(env, 'sim').result;
  expect(asText).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining(message) });
  const asJson = await sandbox.startWithEnv(env, 'sim', '--json').result;
  expect(asJson).toMatchObject({ code: 2, stderr: '' });
  expect(parseJson(asJson)).toMatchObject({ error: { code: 'LISPING_E_CONFIG', message } });
});
