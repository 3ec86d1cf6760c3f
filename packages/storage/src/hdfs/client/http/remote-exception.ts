// Maps a WebHDFS RemoteException to an error code and a retry action. The Java class name decides,
// because messages differ between Hadoop versions.
import type { ErrorCode } from '@lisping/core';
import * as v from 'valibot';
import {
  HdfsFailure,
  permanentFailure,
  RejectedOperation,
  RejectedToken,
  UnlistedIoException,
  type RetryAction,
} from '../failure.ts';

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

const SAFE_MODE: Classification = { code: 'LISPING_E_HDFS_SAFE_MODE', retryAction: 'wait' };

const CLASSIFICATIONS = new Map<string, Classification>([
  ['StandbyException', { code: 'LISPING_E_HDFS_STANDBY', retryAction: 'failover' }],
  ['ObserverRetryOnActiveException', { code: 'LISPING_E_HDFS_STANDBY', retryAction: 'failover' }],
  ['RetriableException', { code: 'LISPING_E_HDFS_STANDBY', retryAction: 'wait' }],
  ['SafeModeException', SAFE_MODE],
  ['RecoveryInProgressException', { code: 'LISPING_E_HDFS', retryAction: 'wait' }],
  ['AlreadyBeingCreatedException', permanent('LISPING_E_HDFS')],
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
  const full = `${request}: ${exception}${detail === '' ? '' : `: ${detail}`}`;
  const known = classify(exception, detail);
  if (known !== undefined) {
    // After a 5xx the outcome is unknown, unless the server has refused to begin.
    const indeterminate = status >= 500 && known !== SAFE_MODE;
    return new HdfsFailure(known.code, full, { retryAction: known.retryAction, indeterminate });
  }
  if (UNKNOWN_OPERATION.has(exception)) return new RejectedOperation(full);
  if (status === 403) return new UnlistedIoException(full);
  if (status < 500) return permanentFailure('LISPING_E_HDFS', full);
  return new HdfsFailure('LISPING_E_HDFS', full, { retryAction: 'retry', indeterminate: true });
}

/** Looks at the message only where an exception has no class of its own. */
function classify(exception: string, message: string): Classification | undefined {
  // A parent is a file. The exception class for this varies.
  if (message.endsWith('(is not a directory)')) return permanent('LISPING_E_HDFS_EXISTS');
  const isSpace =
    exception === 'IOException' &&
    /could only be written to \d+ of|Failed to find datanode/.test(message);
  if (isSpace) return permanent('LISPING_E_HDFS_SPACE');
  // HttpFS does not unwrap this exception for a rename (DFSClient.rename, HttpFSExceptionProvider).
  if (exception === 'RemoteException' && message.includes('Name node is in safe mode'))
    return SAFE_MODE;
  return CLASSIFICATIONS.get(exception);
}

/** Drops the stack trace that some versions append to the message. */
function firstLine(message: string): string {
  return (message.split('\n')[0] ?? '').trim();
}
