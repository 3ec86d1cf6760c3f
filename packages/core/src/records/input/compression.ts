// Detects compressed inputs by file extension, ignoring case, as Hadoop does.
import { LispingError } from '../errors/lisping-error.ts';

/** `gzip` is RFC 1952, `zlib` is RFC 1950, and `snappy` is Hadoop's block framing. */
export type Compression = 'gzip' | 'zlib' | 'bzip2' | 'snappy' | 'zstd';

const SUFFIX = /\.(gz|deflate|bz2|lz4|snappy|zst)$/i;

/**
 * Returns the compression of a file, or null if it is uncompressed.
 *
 * @throws `LISPING_E_INPUT_COMPRESSED` for a format that Hadoop decompresses but Lisping cannot.
 */
export function compressionOf(path: string): Compression | null {
  switch (SUFFIX.exec(path)?.[1]?.toLowerCase()) {
    case undefined:
      return null;
    case 'gz':
      return 'gzip';
    case 'deflate':
      return 'zlib';
    case 'bz2':
      return 'bzip2';
    case 'snappy':
      return 'snappy';
    case 'zst':
      return 'zstd';
    default:
      throw new LispingError(
        'LISPING_E_INPUT_COMPRESSED',
        `Unsupported compression format: ${path}`,
      );
  }
}
