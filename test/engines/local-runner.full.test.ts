// Runs on Hadoop's local runner the plans that conformance.hadoop.test.ts leaves out, except those
// that only yarn.full.test.ts can run.
import { ALL_PLANS } from './conformance.ts';
import { HADOOP_PLANS, runOf, testOnHadoop, WITH_FAILED_TASKS } from './on-hadoop.ts';

const elsewhere = new Set([...HADOOP_PLANS, ...WITH_FAILED_TASKS, 'skewed.mjs']);
const plans = ALL_PLANS.filter((plan) => !elsewhere.has(plan));

testOnHadoop(plans.map((plan) => runOf(plan, 'the local runner')));
