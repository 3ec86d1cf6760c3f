// Tests the permissions and the lock of a daemon's data directory.
import {
  chmodSync,
  chownSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openDataDirectory } from './data-directory.ts';

function directoryWith(mode: number, file: string): string {
  const path = mkdtempSync(join(tmpdir(), 'lisping-test-'));
  onTestFinished(() => rmSync(path, { recursive: true }));
  writeFileSync(join(path, file), '');
  chmodSync(path, mode);
  return path;
}

const modeOf = (path: string): number => statSync(path).mode & 0o777;

test.each([
  [0o755, 'primary.json'],
  [0o770, 'lost+found'],
  [0o700, 'secret'],
])('an existing directory with mode %i and the file %s ends up private', async (mode, file) => {
  const path = directoryWith(mode, file);
  (await openDataDirectory(path, 'primary', ['journal'])).close();
  expect(modeOf(path)).toBe(0o700);
});

test('a directory that other users may need is refused, and left as it is', async () => {
  const path = directoryWith(0o777, 'journal-of-alice.txt');
  await expect(openDataDirectory(path, 'primary', ['journal'])).rejects.toMatchObject({
    message: expect.stringContaining('"journal-of-alice.txt"'),
    hint: expect.stringContaining(`--data-dir ${path}/lisping`),
  });
  expect(modeOf(path)).toBe(0o777);
});

// Only root can give a directory away.
test("another user's directory is refused", { tags: 'needs-root' }, async () => {
  const path = directoryWith(0o700, 'primary.json');
  chownSync(path, 65_534, 65_534);
  await expect(openDataDirectory(path, 'primary', ['journal'])).rejects.toMatchObject({
    message: expect.stringContaining('belongs to user 65534'),
    hint: expect.stringContaining('chown -R 0'),
  });
});

// Outside Windows, the name of a pipe is a relative path, at which Node creates a socket and
// deletes it on closing.
test("Windows' lock excludes a second daemon by any path, and does not outlive a crash", async () => {
  const path = directoryWith(0o777, 'lock-1-0123abcd');
  const previous = process.cwd();
  process.chdir(directoryWith(0o700, 'unused'));
  symlinkSync(path, 'alias', 'junction');
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
  onTestFinished(() => {
    platform.mockRestore();
    process.chdir(previous);
  });

  const first = await openDataDirectory(path, 'primary', []);
  expect(readdirSync(path).map((name) => statSync(join(path, name)).isFile())).toEqual([true]);
  await expect(openDataDirectory('alias', 'primary', [])).rejects.toMatchObject({
    code: 'LISPING_E_DATA_DIR_IN_USE',
  });
  first.close();
  expect(readdirSync(path)).toEqual([]);
});
