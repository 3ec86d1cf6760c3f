// The error type of HDFS operations. Callers see an ordinary LispingError; the retry loops also
// read `retryAction` and `indeterminate`.
import { LispingError, shellCommand, type ErrorCode } from '@lisping/core';

/**
 * How to react to a failure.
 * - `fail`: it is permanent.
 * - `failover`: this NameNode is not the active one.
 * - `wait`: the NameNode is temporarily unavailable, for example in safe mode.
 * - `retry`: a transient network or server error.
 */
export type RetryAction = 'fail' | 'failover' | 'wait' | 'retry';

interface FailureDetails {
  readonly hint?: string | undefined;
  readonly cause?: unknown;
  readonly retryAction: RetryAction;
  /** The operation may have taken effect despite the failure. Default: false. */
  readonly indeterminate?: boolean;
}

export class HdfsFailure extends LispingError {
  readonly retryAction: RetryAction;
  readonly indeterminate: boolean;

  constructor(code: ErrorCode, message: string, details: FailureDetails) {
    super(code, message, details);
    this.retryAction = details.retryAction;
    this.indeterminate = details.indeterminate ?? false;
  }
}

/** HDFS no longer accepts the delegation token. Hadoop's own message would describe the token. */
export class RejectedToken extends HdfsFailure {
  constructor(request: string) {
    const message = `${request}: the delegation token was canceled, has expired or is invalid`;
    super('LISPING_E_HDFS_DENIED', message, {
      retryAction: 'fail',
      hint: 'Run `kinit` and repeat the command, which gets a new token. If LISPING_HDFS_TOKEN is set, run `unset LISPING_HDFS_TOKEN` first.',
    });
  }
}

/** The server does not know an operation, or one of its parameters. */
export class RejectedOperation extends HdfsFailure {
  constructor(message: string) {
    super('LISPING_E_HDFS', message, { retryAction: 'fail' });
  }
}

/**
 * A Java IOException that Lisping does not know, with the status 403. From a NameNode, it is a
 * refusal. From a DataNode, it may also be a fault of that node: see data-node.ts.
 */
export class UnlistedIoException extends HdfsFailure {
  constructor(message: string) {
    super('LISPING_E_HDFS', message, { retryAction: 'fail' });
  }
}

export function openFileError(path: string): HdfsFailure {
  return permanentFailure(
    'LISPING_E_INPUT_CHANGED',
    `${path} is still open for writing, so it may be incomplete`,
    `Wait until its writer has closed it, or leave it out. If the writer has crashed, close the file with ${shellCommand`hdfs debug recoverLease -path ${path}`}.`,
  );
}

export function alreadyExistsError(kind: string, path: string): HdfsFailure {
  return permanentFailure('LISPING_E_HDFS_EXISTS', `The ${kind} ${path} already exists in HDFS`);
}

/** A response that is not valid WebHDFS. The operation may still have taken effect. */
export function invalidResponse(server: string, problem: string): HdfsFailure {
  return new HdfsFailure(
    'LISPING_E_HDFS_BAD_RESPONSE',
    `Invalid WebHDFS response from ${server}: ${problem}`,
    {
      retryAction: 'retry',
      indeterminate: true,
    },
  );
}

/** A failure that must not be retried. */
export function permanentFailure(code: ErrorCode, message: string, hint?: string): HdfsFailure {
  return new HdfsFailure(code, message, { retryAction: 'fail', hint });
}
