// Fetches the tasks and task attempts of a finished job from the history server.
import * as v from 'valibot';
import type { JobSource } from './mapreduce-job.ts';
import { listOf } from './list-of.ts';
import { request, parseResponse } from './rest.ts';

export interface Task {
  readonly id: string;
  readonly kind: 'map' | 'reduce';
  /** Zero-based. */
  readonly number: number;
  readonly succeeded: boolean;
  /** The task itself failed, as opposed to being killed when the job ended. */
  readonly hasFailed: boolean;
}

export interface TaskAttempt {
  readonly id: string;
  readonly state: string;
  /** The exception, or the reason that the attempt was killed. */
  readonly diagnostics: string;
  /** `host:port` of the NodeManager's web server. */
  readonly node: string;
  readonly container: string;
}

/** Returns null if the history server does not know the job. */
export async function fetchTasks(source: JobSource, job: string): Promise<Task[] | null> {
  const path = `${source.path}/jobs/${job}/tasks`;
  const found = parseResponse(TASKS, await request(source.service, { path }));
  if (found === null) return null;
  return (found.tasks?.task ?? []).map(({ id, type, successfulAttempt, state }) => ({
    id,
    kind: type === 'REDUCE' ? 'reduce' : 'map',
    number: Number(id.slice(id.lastIndexOf('_') + 1)),
    succeeded: successfulAttempt !== '',
    hasFailed: state === 'FAILED',
  }));
}

/** Returns the attempts in the order they were created. */
export async function fetchAttempts(
  source: JobSource,
  job: string,
  task: string,
): Promise<TaskAttempt[]> {
  const path = `${source.path}/jobs/${job}/tasks/${task}/attempts`;
  const found = parseResponse(ATTEMPTS, await request(source.service, { path }));
  const attempts = found?.taskAttempts?.taskAttempt ?? [];
  return attempts
    .map((attempt) => ({
      id: attempt.id,
      state: attempt.state,
      diagnostics: attempt.diagnostics,
      node: attempt.nodeHttpAddress,
      container: attempt.assignedContainerId,
    }))
    .sort((one, other) => numberOf(one.id) - numberOf(other.id));
}

function numberOf(attempt: string): number {
  return Number(attempt.slice(attempt.lastIndexOf('_') + 1));
}

const TASKS = v.object({
  tasks: v.nullish(
    v.object({
      task: v.optional(
        listOf(
          v.object({
            id: v.string(),
            type: v.string(),
            successfulAttempt: v.optional(v.string(), ''),
            state: v.optional(v.string(), ''),
          }),
        ),
      ),
    }),
  ),
});

const ATTEMPTS = v.object({
  taskAttempts: v.nullish(
    v.object({
      taskAttempt: v.optional(
        listOf(
          v.object({
            id: v.string(),
            state: v.string(),
            diagnostics: v.optional(v.string(), ''),
            nodeHttpAddress: v.optional(v.string(), ''),
            assignedContainerId: v.optional(v.string(), ''),
          }),
        ),
      ),
    }),
  ),
});
