// The list of all failure cases. In ../../submit, failures.hadoop.test.ts and failures.full.test.ts
// run them on a real cluster, and recorded-failures.test.ts replays what YARN has answered.
import { PREFLIGHT_FAILURES } from './preflight.ts';
import { EXTERNAL_FAILURES } from './external.ts';
import type { FailureCase } from './failure-case.ts';
import { HDFS_FAILURES } from './hdfs.ts';
import { JOB_CODE_FAILURES } from './job-code.ts';
import { NODE_FAILURES } from './nodes.ts';

export const FAILURE_CASES: readonly FailureCase[] = [
  ...PREFLIGHT_FAILURES,
  ...JOB_CODE_FAILURES,
  ...NODE_FAILURES,
  ...HDFS_FAILURES,
  ...EXTERNAL_FAILURES,
];

/**
 * These cases wait until the client stops retrying. The tests of the HDFS client reach the same
 * errors sooner.
 */
const WITH_LONG_RETRIES = ['the NameNode is in standby', 'the NameNode is in safe mode'].map(
  caseNamed,
);

/**
 * The cases of the tier `hadoop`: one on YARN, and all that fail promptly before a job is
 * submitted.
 */
export const BASIC_CASES: readonly FailureCase[] = [
  caseNamed('reduce throws after every map has succeeded'),
  ...FAILURE_CASES.filter(
    (each) => each.expected.beforeSubmission === true && !WITH_LONG_RETRIES.includes(each),
  ),
];

/**
 * The cases whose error follows from YARN's answers alone. For the other errors, the client or its
 * network is the cause.
 */
export const RECORDED_CASES: readonly FailureCase[] = FAILURE_CASES.filter(
  ({ expected, output = 'none' }) =>
    expected.beforeSubmission !== true && expected.exit !== 130 && output === 'none',
);

function caseNamed(name: string): FailureCase {
  const found = FAILURE_CASES.find((each) => each.name === name);
  if (found === undefined) throw new Error(`No failure case is called "${name}"`);
  return found;
}
