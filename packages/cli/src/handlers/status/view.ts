// Converts the primary's status message to the shape that `lisping status` prints and serves.
import { formatNodeId } from '@lisping/runtime/cluster';
import { attemptName, type ClusterStatus } from '@lisping/core/protocol';
import type { ClusterView, ErrorView } from '@lisping/sim/report';

const toMilliseconds = (microseconds: number): number => Math.round(microseconds / 1000);

export function toClusterView(status: ClusterStatus): ClusterView {
  const replicas = status.replicas.map(
    ({ id, endpoint, lastHeartbeatAge, lastLossAge, ...rest }) => ({
      id: formatNodeId(id),
      address: endpoint,
      ...rest,
      heartbeatAgeMilliseconds: lastHeartbeatAge && toMilliseconds(lastHeartbeatAge),
      lossAgeMilliseconds: lastLossAge && toMilliseconds(lastLossAge),
    }),
  );
  const attempts = status.attempts.map(({ attempt, replica, progress, runningTime }) => ({
    id: attemptName(attempt),
    kind: attempt.kind,
    job: attempt.job,
    replica: formatNodeId(replica),
    progress,
    runningMilliseconds: toMilliseconds(runningTime),
  }));
  return {
    time: new Date().toISOString(),
    epoch: status.epoch,
    replicas: replicas.sort((a, b) => a.address.localeCompare(b.address, 'en', { numeric: true })),
    jobs: status.jobs,
    attempts: attempts.sort((a, b) => b.runningMilliseconds - a.runningMilliseconds),
    failures: status.failures.map(({ attempt, replica, error }) => ({
      attempt: attemptName(attempt),
      job: attempt.job,
      replica: formatNodeId(replica),
      error,
    })),
    omitted: status.omitted,
  };
}

/**
 * Removes the messages and record texts from all errors, for dashboard readers, who need not have
 * the cluster's secret.
 */
export function withoutUserData(view: ClusterView): ClusterView {
  const redact = ({ code, exhausted, where, record }: ErrorView): ErrorView => ({
    code,
    ...(exhausted && { exhausted }),
    ...(where && { where }),
    ...(record && { record: { input: record.input, offset: record.offset } }),
  });
  return {
    ...view,
    jobs: view.jobs.map(({ error, wait, ...job }) => ({
      ...job,
      wait: wait && { ...wait, error: wait.error && redact(wait.error) },
      error: error && redact(error),
    })),
    failures: view.failures.map((failure) => ({ ...failure, error: redact(failure.error) })),
  };
}
