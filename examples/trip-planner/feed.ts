// Copies the files of a GTFS feed out of a directory or a zip archive.
import { createReadStream, createWriteStream, existsSync, statSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { crc32 } from 'node:zlib';
import yauzl from 'yauzl';

export const FILES = ['stops.txt', 'routes.txt', 'trips.txt', 'stop_times.txt'];

/** Creates `directory` with a copy of the feed, which can then change while the pipeline runs. */
export async function copyFeed(feed: string, directory: string, signal?: AbortSignal) {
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
  const missing = FILES.find((file) => !existsSync(join(directory, file)));
  if (missing) throw new Error(`${feed} has no ${missing}. A GTFS feed needs ${FILES.join(', ')}.`);
}

/** Extracts the feed's files from whichever folder of the archive holds them. */
async function unzip(archive: string, directory: string, signal?: AbortSignal) {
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
