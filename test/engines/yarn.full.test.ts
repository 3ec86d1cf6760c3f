// The plans that need what YARN adds to the local runner: the error of a failed task, Lisping's own
// split files, second attempts, Kerberos and resuming.
import type { Plan } from './conformance.ts';
import { runOf, testOnHadoop, WITH_FAILED_TASKS } from './on-hadoop.ts';

/** These plans read partitions, compressed files and row groups. */
const WITH_SPECIAL_SPLITS: readonly Plan[] = ['partitions.mjs', 'rejected.mjs', 'parquet.mjs'];

testOnHadoop([
  ...[...WITH_FAILED_TASKS, ...WITH_SPECIAL_SPLITS].map((plan) => runOf(plan, 'YARN via http')),
  { plan: 'dataset.mjs', route: 'YARN via http', passes: 'every pass, resumed' },
  runOf('skewed.mjs', 'YARN via http'),
  runOf('one-pass.mjs', 'YARN with Kerberos'),
]);
