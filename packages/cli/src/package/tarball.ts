// Packs the running copy of Lisping as one npm package. See docs/internals/adr/0043-one-tarball.md.
import { buffer } from 'node:stream/consumers';
import { Pack, WriteEntry } from 'tar';
import { packageContents } from './contents.ts';

/** The time that `npm pack` gives to every file. */
const MODIFIED = new Date('1985-10-26T08:15:00Z');

/**
 * Returns a tarball that `npm install` accepts. The same build always gives the same bytes, so a
 * lockfile's checksum stays valid.
 */
export async function packTarball(): Promise<Buffer> {
  const pack = new Pack({ gzip: true, portable: true, strict: true });
  for (const [path, contents] of packageContents()) {
    const mode = path.startsWith('bin/') ? 0o755 : 0o644;
    pack.add(new WriteEntry({ path: `package/${path}`, mode, mtime: MODIFIED }, contents));
  }
  return await buffer(pack.end());
}
