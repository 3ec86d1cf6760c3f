// The order in which a session connects and bundles.
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { resolveSettings } from '@lisping/runtime/driver';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Connection } from './connection.ts';
import { createSession } from './session.ts';

test('does not bundle the job during the handshake, which would then time out on a busy machine', async () => {
  // A build starts by creating the directory of its cache.
  const cache = mkdtempSync(join(tmpdir(), 'lisping-session-'));
  vi.stubEnv('XDG_CACHE_HOME', cache);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    vi.restoreAllMocks();
    rmSync(cache, { recursive: true });
  });
  // The handshake lasts long enough for a concurrent build to create that directory.
  vi.spyOn(Connection, 'open').mockImplementation(async () => {
    await sleep(300);
    throw new Error('No handshake');
  });
  const session = createSession({
    on: '127.0.0.1:1',
    secretFile: 'secret',
    version: '1',
    settings: resolveSettings({}),
    fileSystems: {},
    jobApi: 'file:///job.js',
  });
  const connecting = session.connect({ jobFile: 'job.ts' } as never, []); // the rest serves the passes
  await expect(connecting).rejects.toThrow('No handshake');
  expect(readdirSync(cache)).toEqual([]);
});
