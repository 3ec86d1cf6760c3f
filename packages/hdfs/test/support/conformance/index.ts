// The complete conformance suite.
import type { ConformanceCase } from './case.ts';
import { FAILOVER_CASES } from './failover.ts';
import { NAME_CASES, PATH_CASES } from './names.ts';
import { BASIC_CASES } from './basic.ts';
import { READ_CASES } from './reading.ts';
import { WRITE_CASES } from './writing.ts';

export const CONFORMANCE_CASES: readonly ConformanceCase[] = [
  ...BASIC_CASES,
  ...PATH_CASES,
  ...NAME_CASES,
  ...READ_CASES,
  ...WRITE_CASES,
  ...FAILOVER_CASES,
];

/**
 * Whether to repeat every case over TLS and through HttpFS, and to confirm the npm package's known
 * failures. This takes several minutes, so only `npm run soak -- webhdfs` does all of it.
 */
export const REPEATS_ALL_CASES: boolean = process.env['LISPING_CONFORMANCE'] === 'all';
