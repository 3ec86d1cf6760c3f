// Packs the running copy of Lisping as one npm package. See docs/adr/0043-one-tarball.md.
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { Header, Pack, ReadEntry } from 'tar';
import { packageContents } from './contents.ts';

/** The time that `npm pack` gives to every file. */
const MODIFIED = new Date('1985-10-26T08:15:00Z');

/**
 * Writes a tarball that `npm install` accepts to the file `destination`, and creates its directory
 * if necessary. The same build always gives the same bytes, so a lockfile's checksum stays valid.
 */
export async function packTarball(destination: string): Promise<void> {
  const pack = new Pack({ gzip: true, portable: true, strict: true });
  for (const [path, contents] of packageContents()) {
    const header = new Header({
      type: 'File',
      path: `package/${path}`,
      size: contents.length,
      mode: path.startsWith('bin/') ? 0o755 : 0o644,
      mtime: MODIFIED,
    });
    pack.add(new ReadEntry(header).end(contents));
  }
  const tarball = await pack.end().concat();
  await mkdir(dirname(destination), { recursive: true });
  await writeFile(destination, tarball);
}
