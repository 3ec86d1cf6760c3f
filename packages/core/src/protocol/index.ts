/**
 * The cluster protocol: the primary, replica and client state machines, with their messages and
 * effects. The primary schedules tasks and commits their results; a replica is a worker.
 * See docs/internals/protocol.md for an overview.
 */
export * from './ids.ts';
export * from './config.ts';
export * from './plan.ts';
export { checkJobLimits, MAX_SLOTS, TASK_MEMORY_BYTES, shortenError } from './limits.ts';
export * from './messages.ts';
export * from './cluster-status.ts';
export * from './digest.ts';
export * from './journal-entries.ts';
export * from './effects.ts';
export { createPrimary } from './primary/primary.ts';
export type { Primary, PrimaryOptions } from './primary/primary.ts';
export { createReplica } from './replica/replica.ts';
export type { Replica } from './replica/replica.ts';
export type { Membership, ReplicaOptions } from './replica/state.ts';
export { createClient } from './client/client.ts';
export type { Client, ClientOptions } from './client/client.ts';

// The codec of control messages, and schemas for the values that hosts read from requests, files
// and task processes.
export { decodeMessage, encodeMessage, PROTOCOL_VERSION, type Route } from './wire/codec.ts';
export { journalEntrySchema } from './wire/journal.ts';
export {
  attemptIdSchema,
  countersSchema,
  errorCodeSchema,
  jobIdSchema,
  natural,
  nodeIdSchema,
  taskErrorSchema,
} from './wire/values.ts';
