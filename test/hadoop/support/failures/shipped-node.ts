// Builds broken Node archives to plant in the HDFS cache of --ship-node.
import { execFile, execFileSync } from 'node:child_process';
import {
  closeSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  readSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { packNode } from '../../../../packages/hadoop-bridge/src/submit/node-archive.ts';
import type { Fixture } from './fixture.ts';

/** Caches an archive of the running Node in which `bin/node` is `program`, or is a directory. */
export async function plantNode(
  { hdfs, user }: Fixture,
  program: Uint8Array | 'directory',
): Promise<void> {
  const { path, tar } = await packNode(user);
  const directory = mkdtempSync(join(tmpdir(), 'lisping-node-'));
  try {
    execFileSync('tar', ['-xf', '-', '-C', directory, 'bin/start'], { input: tar });
    const node = join(directory, 'bin', 'node');
    if (program === 'directory') mkdirSync(node);
    else writeFileSync(node, program, { mode: 0o755 });
    const archive = join(directory, 'archive.tar.gz');
    await promisify(execFile)('tar', ['-czf', archive, '-C', directory, 'bin']);
    await hdfs.create(path, readFileSync(archive));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

const BYTES = 1 << 20;
const E_MACHINE_OFFSET = 18; // The offset of e_machine in an ELF header.
const SPARC = 2;

/** Returns the start of the running Node binary, with an ELF header that claims SPARC. */
export function foreignBinary(): Uint8Array {
  const program = Buffer.alloc(BYTES);
  const file = openSync(process.execPath, 'r');
  readSync(file, program, 0, BYTES, 0);
  closeSync(file);
  program.writeUInt16LE(SPARC, E_MACHINE_OFFSET);
  return program;
}
