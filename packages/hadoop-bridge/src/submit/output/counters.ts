// Converts Hadoop's counters to Lisping's, and verifies that the tasks read every input record.
import { LispingError, type Counters } from '@lisping/core';
import { CHECK_GROUP, decodeCounterName } from '../../streaming/reporter.ts';
import { unpackWarnings } from '../../streaming/warning-counters.ts';

/** A Hadoop counter, summed over all tasks. */
export interface HadoopCounter {
  readonly group: string;
  readonly name: string;
  readonly total: number;
}

/** Selects the counters that the job or Lisping's engine reported. */
export function jobCounters(all: readonly HadoopCounter[]): Counters {
  const counters = new Map<string, number>(); // not an object: a counter may be named `constructor`
  for (const { group, name, total } of all) {
    const own = decodeCounterName(group, name);
    if (own !== undefined) counters.set(own, (counters.get(own) ?? 0) + total);
  }
  return unpackWarnings(Object.fromEntries(counters));
}

const TASK_GROUP = 'org.apache.hadoop.mapreduce.TaskCounter';

/**
 * Checks that the tasks read every record that Hadoop sent them. Hadoop reports success even if a
 * child process exits before it has read all its input.
 *
 * @throws LISPING_E_HADOOP_JOB if the tasks read a different number of records than Hadoop sent.
 */
export function checkRecordsRead(all: readonly HadoopCounter[]): void {
  const totalOf = (wanted: string): number =>
    all.find(({ group, name }) => group === TASK_GROUP && name === wanted)?.total ?? 0;
  const read = all.find(({ group, name }) => group === CHECK_GROUP && name === 'records_read');
  const sent = totalOf('MAP_INPUT_RECORDS') + totalOf('REDUCE_INPUT_RECORDS');
  if ((read?.total ?? 0) === sent) return;
  throw new LispingError(
    'LISPING_E_HADOOP_JOB',
    `Hadoop sent ${sent} records to the tasks, but they read ${read?.total ?? 0}`,
    { hint: 'Records were lost, so the output was wrong. Please report this as a bug in Lisping.' },
  );
}
