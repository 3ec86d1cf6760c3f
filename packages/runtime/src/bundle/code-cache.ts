// Keeps V8's bytecode for a set of scripts in the user's cache, so that later runs do not parse and
// compile them again (ADR 45). The cache is optional: any problem with it results in compilation.
//
// V8 checks only its version, its flags and the source's length, so it would run stale or corrupt
// bytecode. An entry is therefore a sequence of records, one per script, in this format:
//
//   CRC-32 of the source | CRC-32 of the bytecode | length of the bytecode | bytecode
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';
import { evict, nullOnError, privateDirectory, writeEntry } from './cache-directory.ts';
import { sha256Of } from './sha256.ts';

const HEADER_BYTES = 12;

/**
 * Returns a function that compiles the script at a path. If the entry named `key` lacks valid
 * bytecode for any script, the thread replaces the entry when it exits. The bytecode then includes
 * the functions that the thread has called. The entry keeps the scripts that this thread has not
 * loaded, so two programs that load different scripts do not replace it in turn.
 */
export function openCodeCache(key: readonly string[]): (path: string) => Script {
  const directory = nullOnError(() => privateDirectory('code'));
  const name = sha256Of(JSON.stringify([key, process.version, process.arch]));
  const file = directory === null ? null : join(directory, name);
  const cached = file === null ? null : nullOnError(() => read(file));
  const scripts = new Map<number, Script>();
  let isComplete = true;
  process.once('exit', () => {
    if (file !== null && !isComplete) nullOnError(() => write(file, scripts, cached ?? new Map()));
  });
  return (path) => {
    const source = readFileSync(path);
    const checksum = crc32(source);
    const cachedData = cached?.get(checksum);
    const script = new Script(source.toString(), { filename: path, cachedData });
    if (cachedData === undefined || script.cachedDataRejected === true) isComplete = false;
    scripts.set(checksum, script);
    return script;
  };
}

/** Returns the bytecode by the checksum of its source, up to the first corrupt record. */
function read(file: string): Map<number, Buffer> {
  const records = new Map<number, Buffer>();
  for (let rest = readFileSync(file); rest.length > HEADER_BYTES;) {
    const end = HEADER_BYTES + rest.readUInt32LE(8);
    const bytecode = rest.subarray(HEADER_BYTES, end);
    if (crc32(bytecode) !== rest.readUInt32LE(4)) break;
    records.set(rest.readUInt32LE(0), bytecode);
    rest = rest.subarray(end);
  }
  return records;
}

function write(
  file: string,
  scripts: ReadonlyMap<number, Script>,
  earlier: ReadonlyMap<number, Buffer>,
): void {
  const bytecodes = new Map(earlier);
  for (const [checksum, script] of scripts) bytecodes.set(checksum, script.createCachedData());
  const records = [...bytecodes].flatMap(([checksum, bytecode]) => {
    const header = Buffer.alloc(HEADER_BYTES);
    header.writeUInt32LE(checksum, 0);
    header.writeUInt32LE(crc32(bytecode), 4);
    header.writeUInt32LE(bytecode.length, 8);
    return [header, bytecode];
  });
  writeEntry(file, Buffer.concat(records));
  evict(dirname(file));
}
