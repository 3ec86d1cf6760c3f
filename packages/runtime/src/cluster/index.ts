// The exports of @lisping/runtime/cluster: the daemons and the client of a live cluster.
export { formatNodeId } from './transport/address.ts';
export type { Daemon } from './transport/daemon.ts';
export { createLogger, type Logger, type LogOptions } from './transport/log.ts';
export { readStatus } from './client/connection.ts';
export { addLocalReplicas } from './primary/local-replicas.ts';
export { startPrimary } from './primary/primary.ts';
export { cancelJob } from './client/cancel.ts';
export { readLogs, type JobLogs } from './client/logs.ts';
export { createSession } from './client/session.ts';
export { startReplica } from './replica/replica.ts';
export { listenError } from './transport/server.ts';
