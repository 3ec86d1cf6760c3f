// Tests which peers accept each other when a link is opened.
import { nodeBuildWarnings, rejectWarnings } from '@lisping/core';
import { NODE_BUILD } from '@lisping/runtime/host';
import { assert, expect, test } from 'vitest';
import { checkHello, encodeHello, parsePrimaryHello, type Hello } from './hello.ts';

const PRIMARY: Hello = { version: '1.0.0', cluster: 'a', role: 'primary', node: 1 };

function helloFromMips(role: Hello['role']): string {
  return encodeHello({ ...PRIMARY, role, node: 2, architecture: 'mips' });
}

test('the primary refuses a replica on another architecture, but accepts a client', () => {
  expect(checkHello(helloFromMips('replica'), PRIMARY)).toMatchObject({
    code: 'LISPING_E_CLUSTER_VERSION',
    message: `The primary runs on ${process.arch}, but the replica runs on mips`,
  });
  expect(checkHello(helloFromMips('client'), PRIMARY)).toMatchObject({ role: 'client' });
});

test('a client on another architecture gets a warning that --strict accepts', () => {
  const hello = parsePrimaryHello(helloFromMips('primary'));
  assert(hello !== null);
  const warnings = nodeBuildWarnings(hello.build, NODE_BUILD);
  expect(warnings).toMatchObject([{ code: 'LISPING_W_ARCHITECTURE' }]);
  expect(() => rejectWarnings(warnings, [])).not.toThrow();
});
