// Copies the files of a GTFS feed out of a directory or a zip archive, and checks their columns.
import { createReadStream, createWriteStream, existsSync, statSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { crc32 } from 'node:zlib';
import yauzl from 'yauzl';

const REQUIRED_COLUMNS = {
  'stops.txt': ['stop_id'],
  'routes.txt': ['route_id'],
  'trips.txt': ['trip_id', 'route_id'],
  'stop_times.txt': ['trip_id', 'stop_id', 'stop_sequence'],
};
export const FILES = Object.keys(REQUIRED_COLUMNS);

/** Creates `directory` with a copy of the feed, which can then change while the pipeline runs. */
export async function copyFeed(feed: string, directory: string, signal: AbortSignal) {
  if (!existsSync(feed)) throw new Error(`${feed} does not exist.`);
  await mkdir(directory);
  if (statSync(feed).isDirectory()) {
    for (const file of FILES.filter((name) => existsSync(join(feed, name)))) {
      await pipeline(createReadStream(join(feed, file)), createWriteStream(join(directory, file)), {
        signal,
      });
    }
  } else {
    await unzip(feed, directory, signal).catch((cause: Error) => {
      throw new Error(`Cannot read ${feed} as a zip archive: ${cause.message}`, { cause });
    });
  }
  for (const [file, required] of Object.entries(REQUIRED_COLUMNS)) {
    if (!existsSync(join(directory, file))) {
      throw new Error(`${feed} has no ${file}. A GTFS feed needs ${FILES.join(', ')}.`);
    }
    const columns = await readHeader(join(directory, file));
    const missing = required.find((column) => !columns.includes(column));
    if (missing !== undefined) {
      throw new Error(
        `${file} has no column "${missing}". Its columns are: ${columns.join(', ') || 'none'}.`,
      );
    }
  }
}

/** Extracts the feed's files from whichever folder of the archive holds them. */
async function unzip(archive: string, directory: string, signal: AbortSignal) {
  const zip = await yauzl.openPromise(archive);
  for await (const entry of zip.eachEntry()) {
    const file = posix.basename(entry.fileName);
    if (!FILES.includes(file) || entry.fileName.startsWith('__MACOSX/')) continue;
    if (existsSync(join(directory, file))) throw new Error(`it has more than one ${file}.`);
    let checksum = 0; // yauzl leaves it to the caller to verify this
    const content = await zip.openReadStreamPromise(entry);
    content.on('data', (chunk: Buffer) => (checksum = crc32(chunk, checksum)));
    await pipeline(content, createWriteStream(join(directory, file)), { signal });
    if (checksum !== entry.crc32) throw new Error(`${file} is corrupt.`);
  }
}

async function readHeader(path: string): Promise<string[]> {
  for await (const chunk of createReadStream(path)) {
    const [line = ''] = String(chunk)
      .trim() // also removes a byte order mark
      .split(/[\r\n]/, 1);
    return line.split(',').map((name) => name.replaceAll('"', '').trim());
  }
  return [];
}
