// Charts the simulated time of the word count against the probability that a replica crashes.
import { fileURLToPath } from 'node:url';
import { simulate } from 'lisping';

const job = new URL('job.ts', import.meta.url);
const input = fileURLToPath(new URL('input', import.meta.url));
const options = { input, splitBytes: 100, reduces: 4, replicas: 8, schedules: 30, seed: 'chart' };

console.log('fail rate   mean  slowest');
for (const failRate of [0, 0.1, 0.25, 0.5, 1]) {
  const { jobTime, error } = await simulate(job, { ...options, failRate });
  if (jobTime === null) throw new Error(error?.message);
  const mean = Math.round(jobTime.meanMicroseconds / 1e6);
  const slowest = Math.round(jobTime.slowestMicroseconds / 1e6);
  const bar = '█'.repeat(mean).padEnd(slowest, '░');
  console.log(`${failRate.toFixed(2).padStart(9)}   ${mean} s     ${slowest} s  ${bar}`);
}
