// Packs the running copy of Lisping as one npm package. See docs/internals/adr/0043-one-tarball.md.
import { Header, Pack, ReadEntry } from 'tar';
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
    const header = new Header({
      type: 'File',
      path: `package/${path}`,
      size: contents.length,
      mode: path.startsWith('bin/') ? 0o755 : 0o644,
      mtime: MODIFIED,
    });
    pack.add(new ReadEntry(header).end(contents));
  }
  return await pack.end().concat();
}
