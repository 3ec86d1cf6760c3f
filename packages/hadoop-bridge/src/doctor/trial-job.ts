// The job that `lisping doctor` submits to test a cluster: one map task that reports its Node
// version and host name.
import { hostname } from 'node:os';
import { job, type AnyJob } from '@lisping/core';

const trialJob: AnyJob = job({
  name: 'lisping doctor',
  source: [''],
  map(_, emit) {
    emit(`Node ${process.version} on ${hostname()}`);
  },
});
export default trialJob;
