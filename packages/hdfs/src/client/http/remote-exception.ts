// Maps a WebHDFS RemoteException to an error code and a retry action. The Java class name decides,
// because messages differ between Hadoop versions.
import type { ErrorCode } from '@lisping/core';
import * as v from 'valibot';
import { HdfsFailure, RejectedOperation, RejectedToken, type RetryAction } from '../failure.ts';

const RemoteException = v.object({
  RemoteException: v.object({
    exception: v.string(),
    javaClassName: v.optional(v.string()),
    message: v.optional(v.nullable(v.string())),
  }),
});

interface Classification {
  readonly code: ErrorCode;
  readonly retryAction: RetryAction;
}

const permanent = (code: ErrorCode): Classification => ({ code, retryAction: 'fail' });

const CLASSIFICATIONS = new Map<string, Classification>([
  ['StandbyException', { code: 'LISPING_E_HDFS_STANDBY', retryAction: 'failover' }],
  ['ObserverRetryOnActiveException', { code: 'LISPING_E_HDFS_STANDBY', retryAction: 'failover' }],
  ['RetriableException', { code: 'LISPING_E_HDFS_STANDBY', retryAction: 'wait' }],
  ['SafeModeException', { code: 'LISPING_E_HDFS_SAFE_MODE', retryAction: 'wait' }],
  ['RecoveryInProgressException', { code: 'LISPING_E_HDFS', retryAction: 'wait' }],
  ['FileNotFoundException', permanent('LISPING_E_HDFS_MISSING')],
  ['PathNotFoundException', permanent('LISPING_E_HDFS_MISSING')],
  ['FileAlreadyExistsException', permanent('LISPING_E_HDFS_EXISTS')],
  ['ParentNotDirectoryException', permanent('LISPING_E_HDFS_EXISTS')],
  ['PathIsNotEmptyDirectoryException', permanent('LISPING_E_HDFS_NOT_EMPTY')],
  ['InvalidPathException', permanent('LISPING_E_HDFS_PATH')],
  ['PathComponentTooLongException', permanent('LISPING_E_HDFS_PATH')],
  ['AccessControlException', permanent('LISPING_E_HDFS_DENIED')],
  ['AuthorizationException', permanent('LISPING_E_HDFS_DENIED')],
  ['AuthenticationException', permanent('LISPING_E_HDFS_DENIED')],
  ['SecurityException', permanent('LISPING_E_HDFS_DENIED')],
  ['QuotaExceededException', permanent('LISPING_E_HDFS_QUOTA')],
  ['NSQuotaExceededException', permanent('LISPING_E_HDFS_QUOTA')],
  ['DSQuotaExceededException', permanent('LISPING_E_HDFS_QUOTA')],
  ['QuotaByStorageTypeExceededException', permanent('LISPING_E_HDFS_QUOTA')],
  ['MaxDirectoryItemsExceededException', permanent('LISPING_E_HDFS_QUOTA')],
]);

/** The last one comes from HttpFS, which may send it with the status 500. */
const UNKNOWN_OPERATION = new Set([
  'IllegalArgumentException',
  'UnsupportedOperationException',
  'QueryParamException',
]);

/** Converts the body of an error response. Returns null if it is not a RemoteException. */
export function remoteFailure(json: unknown, request: string, status: number): HdfsFailure | null {
  const parsed = v.safeParse(RemoteException, json);
  if (!parsed.success) return null;
  const { exception: outer, message } = parsed.output.RemoteException;
  const detail = firstLine(message ?? '');
  // A standby cannot verify a token, and may wrap its exception in an InvalidToken.
  const exception = /InvalidToken: StandbyException/.test(detail) ? 'StandbyException' : outer;
  if (exception !== 'StandbyException' && /\bInvalidToken\b/.test(`${exception} ${detail}`))
    return new RejectedToken(request);
  const { code, retryAction } = detail.endsWith('(is not a directory)')
    ? permanent('LISPING_E_HDFS_EXISTS') // a parent is a file; the exception class for this varies
    : (CLASSIFICATIONS.get(exception) ?? classifyUnlisted(exception, detail, status));
  const full = `${request}: ${exception}${detail === '' ? '' : `: ${detail}`}`;
  if (UNKNOWN_OPERATION.has(exception)) return new RejectedOperation(full);
  // After a 4xx nothing has happened. After a 5xx the outcome is unknown.
  return new HdfsFailure(code, full, { retryAction, indeterminate: status >= 500 });
}

/**
 * Classifies an exception that `CLASSIFICATIONS` does not list. Running out of space has no
 * exception class of its own. Other 5xx errors are retried.
 */
function classifyUnlisted(exception: string, message: string, status: number): Classification {
  const isSpace =
    exception === 'IOException' &&
    /could only be written to \d+ of|Failed to find datanode/.test(message);
  if (isSpace) return permanent('LISPING_E_HDFS_SPACE');
  return { code: 'LISPING_E_HDFS', retryAction: status >= 500 ? 'retry' : 'fail' };
}

/** Drops the stack trace that some versions append to the message. */
function firstLine(message: string): string {
  return (message.split('\n')[0] ?? '').trim();
}
