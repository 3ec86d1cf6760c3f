// Mounts a small tmpfs, so that a test can fill a disk.
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';

/** Creates and mounts the directory, which needs root. A failure throws in CI, and returns false elsewhere. */
export function mountSmallDisk(path: string, bytes: number): boolean {
  try {
    mkdirSync(path);
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${bytes}`, 'tmpfs', path], { stdio: 'pipe' });
    return true;
  } catch (error) {
    if (process.env['CI'] === 'true') throw error;
    process.stderr.write(
      '\nSKIPPED: the disk-full tests, because a tmpfs cannot be mounted here\n',
    );
    return false;
  }
}

/** Also succeeds while a killed process still has files open. */
export function unmount(path: string): void {
  execFileSync('umount', ['--lazy', path]);
}
