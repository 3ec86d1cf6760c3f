// The requests for what tasks have printed. A client sends `POST /logs` to the primary, which sends
// `POST /task-logs` to every replica.
import { attemptIdSchema, jobIdSchema, natural, type AttemptId } from '@lisping/core/protocol';
import * as v from 'valibot';

export interface LogsQuery {
  /** The passes of a run, in order. */
  readonly jobs: readonly string[];
  /** A task such as `map-3`, or null for all. */
  readonly task: string | null;
}

/** What an attempt has printed. Stdout and stderr are interleaved, as on a terminal. */
export interface AttemptLog {
  readonly attempt: AttemptId;
  readonly state: 'running' | 'succeeded' | 'failed' | 'killed';
  readonly text: string;
  /** The number of bytes that were cut from the middle. A line in `text` marks the place. */
  readonly omittedBytes: number;
}

export interface ReplicaLogs {
  /** Only those that have printed something. */
  readonly attempts: readonly AttemptLog[];
  /** The number of further attempts, which did not fit in the response. */
  readonly omittedAttempts: number;
  /** The replica has deleted logs of these jobs to stay within its size limit. */
  readonly hasEvicted: boolean;
}

/** The response of each replica that the primary knows, or the reason why there is none. */
export type ClusterLogs = readonly ({ readonly id: string; readonly address: string } & (
  ReplicaLogs | { readonly problem: string }
))[];

export const logsQuerySchema: v.GenericSchema<unknown, LogsQuery> = v.object({
  jobs: v.array(jobIdSchema),
  task: v.nullable(v.string()),
});

export const attemptLogSchema: v.GenericSchema<unknown, AttemptLog> = v.object({
  attempt: attemptIdSchema,
  state: v.picklist(['running', 'succeeded', 'failed', 'killed']),
  text: v.string(),
  omittedBytes: natural,
});

const logs = {
  attempts: v.array(attemptLogSchema),
  omittedAttempts: natural,
  hasEvicted: v.boolean(),
};
export const replicaLogsSchema: v.GenericSchema<unknown, ReplicaLogs> = v.object(logs);

const replica = { id: v.string(), address: v.string() };
export const clusterLogsSchema: v.GenericSchema<unknown, ClusterLogs> = v.array(
  v.union([v.object({ ...replica, ...logs }), v.object({ ...replica, problem: v.string() })]),
);
