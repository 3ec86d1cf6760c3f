// The libraries that only some jobs need, which are loaded on first use. Tasks are synchronous, so
// they cannot use `import()`. A portable bundle is a job packed with its dependencies, to run on
// machines without node_modules. For such a bundle, @lisping/runtime/bundle removes the definition
// of `require`, and esbuild then includes the libraries of the functions in use.
//
// hyparquet's synchronous functions are not its public API, and we also use internals of
// hyparquet-writer. So both have exact versions, and a user gets the releases that were tested.
// oxlint-disable typescript/consistent-type-imports
import { createRequire } from 'node:module';

// This must stay on one line, which is the one that @lisping/runtime/bundle removes.
const require = loadOnce((name) => createRequire(import.meta.url)(name));

/**
 * Caches the results of `load`. A format asks for its library for each page, and resolving a name
 * takes 0.1 ms.
 */
function loadOnce(load: (name: string) => unknown): (name: string) => never {
  const loaded = new Map<string, unknown>();
  return (name) => {
    if (!loaded.has(name)) loaded.set(name, load(name));
    return loaded.get(name) as never; // each caller states the type of its library
  };
}

export const zlib = (): typeof import('node:zlib') => require('node:zlib');
export const pako = (): typeof import('pako') => require('pako');
export const hysnappy = (): typeof import('hysnappy') => require('hysnappy');
export const unbzip2 = (): Bzip2 => require('unbzip2-stream/lib/bzip2.js');
export const lz4 = (): Pick<typeof import('hyparquet-compressors'), 'decompressLz4Raw'> =>
  require('hyparquet-compressors/src/lz4.js');
export const iconv = (): typeof import('iconv-lite') => require('iconv-lite');
export const pbf = (): typeof import('pbf') => require('pbf');

// hyparquet's public functions are asynchronous, so its version is pinned for these modules.
export const hyparquet = (): typeof import('hyparquet/src/metadata.js') =>
  require('hyparquet/src/metadata.js');
export const hyparquetColumn = (): typeof import('hyparquet/src/column.js') =>
  require('hyparquet/src/column.js');
export const hyparquetConvert = (): typeof import('hyparquet/src/convert.js') =>
  require('hyparquet/src/convert.js');
export const hyparquetDataPage = (): typeof import('hyparquet/src/datapage.js') =>
  require('hyparquet/src/datapage.js');
export const hyparquetWriter = (): typeof import('hyparquet-writer/src/index.js') =>
  require('hyparquet-writer/src/index.js');
export const hyparquetWriterPages = (): typeof import('hyparquet-writer/src/datapage.js') =>
  require('hyparquet-writer/src/datapage.js');

/** The synchronous block decoder of unbzip2-stream, which has no types. */
interface Bzip2 {
  /** Returns the block size in units of 100,000 bytes. */
  header(bits: ReadBits): number;
  /** Decodes a block. Returns the updated CRC of the stream, or null at its end. */
  decompress(
    bits: ReadBits,
    write: (byte: number) => void,
    work: Int32Array,
    blockBytes: number,
    streamCrc: number,
  ): number | null;
}

/** Returns the next `count` bits. Null skips to the next byte boundary. */
type ReadBits = (count: number | null) => number;
