// The plans give the same files, counters and warnings on Hadoop's local runner as on the local
// engine.
import { HADOOP_PLANS, runOf, testOnHadoop } from './on-hadoop.ts';

testOnHadoop(HADOOP_PLANS.map((plan) => runOf(plan, 'the local runner')));
