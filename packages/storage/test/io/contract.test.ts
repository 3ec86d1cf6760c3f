import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe } from 'vitest';
import { localFileSystem } from '../../src/io/index.ts';
import { MEMORY, MemoryFileSystem } from '../../src/io/memory.ts';
import { testCommitter } from './support/committer-contract.ts';
import { testFileSystem, type WithFileSystem } from './support/contract.ts';
import { testLoads } from './support/load-contract.ts';

const local: WithFileSystem = (use) => {
  const root = mkdtempSync(join(tmpdir(), 'lisping-contract-'));
  return use(localFileSystem, root).finally(() => rmSync(root, { recursive: true }));
};
const memory: WithFileSystem = (use) => use(new MemoryFileSystem(), `${MEMORY}/root`);

describe.each(Object.entries({ local, memory }))('%s', (_name, withFileSystem) => {
  describe('file system', () => testFileSystem(withFileSystem));
  describe('committer', () => testCommitter(withFileSystem));
  describe('loads', () => testLoads(withFileSystem));
});
