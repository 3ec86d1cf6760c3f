/** Parses a workload file, detecting its format (SWIM or SLS) from the first character. */
import { formatCount, LispingError } from '@lisping/core';
import type { ModelJob, ModelWorkload } from './model.ts';
import { parseSls } from './sls.ts';
import { parseSwim } from './swim.ts';

/** A sanity limit for the tasks of all jobs together. */
const MAX_TASKS = 20_000_000;

/**
 * Parses a SWIM table or an SLS JSON trace. Submit times are shifted so that the first job starts
 * at 0. `name` is the file name, which names the workload and appears in error messages.
 *
 * @throws LISPING_E_WORKLOAD_FILE with the file name and the position of the problem.
 *
 * @example
 * parseWorkload('job0\t0\t0\t67108864\t1048576\t1024\n', 'one.tsv').jobs.length; // 1
 */
export function parseWorkload(text: string, name: string): ModelWorkload {
  const fail = (problem: string): never => {
    throw new LispingError('LISPING_E_WORKLOAD_FILE', `${name}: ${problem}`);
  };
  const body = text.startsWith('\uFEFF') ? text.slice(1) : text;
  if (body.trim() === '') return fail('The file is empty');
  const isJson = /^\s*[[{]/.test(body);
  const jobs = isJson ? parseSls(body, fail) : parseSwim(body, fail);
  if (jobs.length === 0) return fail('The file contains no jobs');
  const tasks = jobs.reduce((sum, { maps, reduces }) => sum + maps.count + reduces.count, 0);
  if (tasks > MAX_TASKS) {
    fail(`The workload has ${formatCount(tasks)} tasks. The limit is ${formatCount(MAX_TASKS)}`);
  }
  return { name, jobs: relativeToFirstJob(jobs) };
}

/** Makes submit times relative to the first job. Traces may count from midnight or from 1970. */
function relativeToFirstJob(jobs: readonly ModelJob[]): ModelJob[] {
  let first = Number.POSITIVE_INFINITY;
  for (const { after } of jobs) first = Math.min(first, after);
  return jobs.map((job) => ({ ...job, after: job.after - first }));
}
