import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { scratch } from '@lisping/test-support/cli';
import { expect, test } from 'vitest';
import { listenAt } from './liveness-socket.ts';
import { removeTree } from './remove.ts';

test('Node still resolves links after a socket has been deleted', async () => {
  const root = realpathSync(scratch());
  mkdirSync(join(root, 'store'));
  writeFileSync(join(root, 'store/a.js'), '');
  symlinkSync(join(root, 'store'), join(root, 'link'), 'junction');
  const { resolve } = createRequire(import.meta.url);
  const real = resolve(join(root, 'store/a.js'));
  const socket = await listenAt(join(root, 'socket'));
  socket.close();
  removeTree(join(root, 'socket'));
  expect(resolve(join(root, 'link/a.js'))).toBe(real);
});
