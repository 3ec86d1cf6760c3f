// The plans give the same files, counters and warnings on Hadoop's local runner as on the local
// engine.
import { ALL_PLANS } from './conformance.ts';
import { runOf, testOnHadoop, WITH_FAILED_TASKS } from './on-hadoop.ts';

// The tier `full` runs the skewed join, whose sample has many tasks, on YARN.
const plans = ALL_PLANS.filter(
  (plan) => !WITH_FAILED_TASKS.includes(plan) && plan !== 'skewed.mjs',
);

testOnHadoop(plans.map((plan) => runOf(plan, 'the local runner')));
