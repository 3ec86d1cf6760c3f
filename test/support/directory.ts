// Gives a test file a temporary directory, without any effect when the file is only loaded.
import { randomUUID } from 'node:crypto';
import { mkdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';

/**
 * Returns the path of a directory that exists only while the tests of the current file or suite
 * run.
 */
export function useDirectory(): string {
  const path = join(tmpdir(), `lisping-${randomUUID()}`);
  beforeAll(() => mkdirSync(path));
  afterAll(() => rmSync(path, { recursive: true }));
  return path;
}
