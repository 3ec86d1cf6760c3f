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
