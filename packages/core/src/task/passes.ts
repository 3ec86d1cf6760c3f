// The rules that every host applies to the passes of a run: their input, their number of reduce
// tasks, and the names of their output. A single job is a pipeline with one pass.
import { LispingError } from '../errors/lisping-error.ts';
import type { AnyJob } from '../job/any-job.ts';

/** A job, or an outline of one that lives in another thread. Null means an absent function. */
interface JobShape extends Pick<AnyJob, 'name' | 'reduces'> {
  readonly reduce: unknown;
  readonly source: unknown;
}

/**
 * Returns the number of reduce tasks for a job, given the value of `--reduces`. In a pipeline,
 * the flag applies only to the passes that do not set `reduces`.
 *
 * @throws `LISPING_E_USAGE` if a map-only job is asked for reduce tasks outside a pipeline.
 */
export function reducesOf(job: JobShape, wanted: number | undefined, inPipeline: boolean): number {
  if (inPipeline && job.reduces !== null) return job.reduces;
  if (job.reduce !== null) return wanted ?? job.reduces ?? 1;
  if (wanted === undefined || wanted === 0 || inPipeline) return 0;
  throw new LispingError(
    'LISPING_E_USAGE',
    `Cannot use --reduces ${wanted}: job "${job.name}" has no reduce() function`,
    { hint: 'Remove `--reduces`, or add a reduce() function to the job.' },
  );
}

/** @throws `LISPING_E_USAGE` if the first job has a `source` and is also given inputs. */
export function rejectInputsWithSource(first: JobShape | undefined, inputs: number): void {
  if (first === undefined || first.source === null || inputs === 0) return;
  throw new LispingError(
    'LISPING_E_USAGE',
    `Cannot use --input: job "${first.name}" has a source`,
    {
      hint: 'Remove `--input`, or remove `source` from the job.',
    },
  );
}

/** Returns Hadoop's name for a task's part, such as `part-00000`. */
export function partName(task: number): string {
  return `part-${String(task).padStart(5, '0')}`;
}

/**
 * Returns the name of an intermediate pass's output directory. The next pass sees its input files
 * as `pass-0/part-00000` on every host.
 */
export function passName(pass: number): string {
  return `pass-${pass}`;
}
