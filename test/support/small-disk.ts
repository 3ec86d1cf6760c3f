// Mounts a small tmpfs, so that a test can fill a disk.
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';

/** Creates and mounts the directory, or throws. The test needs the tag `needs-mount`. */
export function mountSmallDisk(path: string, bytes: number): void {
  mkdirSync(path);
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${bytes}`, 'tmpfs', path], { stdio: 'pipe' });
}

/** Also succeeds while a killed process still has files open. */
export function unmount(path: string): void {
  execFileSync('umount', ['--lazy', path]);
}
