// Compresses map output, which Hadoop does not do by default. The shuffled rows are text, and
// shrink a lot.
import type { Configuration } from '@lisping/storage/hdfs';
import { COMPRESS_MAP_OUTPUT } from '../yarn/resource-manager.ts';
import type { Properties } from './http/job-xml.ts';

const ZLIB_LEVEL = 'zlib.compress.level';

/**
 * Returns the properties that compress map output, unless the site has chosen whether to. The codec
 * is left to the cluster: Hadoop's default is zlib, which needs no native library.
 */
export function mapOutputCompression(site: Configuration | null): Properties {
  const compress = site?.get(COMPRESS_MAP_OUTPUT);
  if (compress !== undefined) return { [COMPRESS_MAP_OUTPUT]: compress };
  return { [COMPRESS_MAP_OUTPUT]: 'true', [ZLIB_LEVEL]: site?.get(ZLIB_LEVEL) ?? 'BEST_SPEED' };
}
