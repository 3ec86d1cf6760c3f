// The list of all failure cases for test/submit/failures.test.ts.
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

/** One case for each way in which a running application can fail. Each needs a job on YARN. */
const ON_YARN_IN_CI = [
  'the ResourceManager becomes unreachable right after the submission', // first, because it waits longest
  'reduce throws after every map has succeeded', // a task reports its own error
  'the container exceeds its memory limit', // YARN kills a task
  'Node runs out of heap', // only the task's log has the cause
  'the application master fails to start', // no task starts
  'the output exceeds the space quota', // HDFS refuses a task
  'another client kills the job',
  'the job succeeds although the response to its submission is lost',
];

/** These cases wait until the client stops retrying. The tests of the HDFS client reach the same errors sooner. */
const WITH_LONG_RETRIES = ['the NameNode is in standby', 'the NameNode is in safe mode'].map(
  caseNamed,
);

/** The cases that CI runs: some on YARN, and all that fail promptly before a job is submitted. */
export const CASES_IN_CI: readonly FailureCase[] = [
  ...ON_YARN_IN_CI.map(caseNamed),
  ...FAILURE_CASES.filter(
    (each) => each.expected.beforeSubmission === true && !WITH_LONG_RETRIES.includes(each),
  ),
];

function caseNamed(name: string): FailureCase {
  const found = FAILURE_CASES.find((each) => each.name === name);
  if (found === undefined) throw new Error(`No failure case is called "${name}"`);
  return found;
}
