// The conformance cases that the npm package `webhdfs` 1.2.0 cannot pass behind the adapter, with
// the reasons. The suite requires each of them to fail.
import { CONFORMANCE_CASES } from './index.ts';

const startingWith = (prefix: string): string[] =>
  CONFORMANCE_CASES.map(({ name }) => name).filter((name) => name.startsWith(prefix));

export const NPM_WEBHDFS_FAILURES: readonly string[] = [
  // It lacks the operation: atomic overwrite, block locations, checksums, times, proxy users.
  'overwrites a file on request and leaves no temporary files',
  'a rename overwrites on request',
  'reports block locations',
  'gives equal checksums only to equal files',
  'sets times with millisecond precision',
  'impersonates a user with doAs',
  // Its errors have only a message, so they cannot be mapped to error codes.
  'reports a missing path as LISPING_E_HDFS_MISSING',
  'mkdirs fails on an existing file',
  'deleting a non-empty directory requires recursive',
  'reports a permission error as LISPING_E_HDFS_DENIED',
  'a read fails if every attempt hits a login page',
  'a read fails if every attempt hits a dead DataNode',
  'fails and leaves no files if every upload is interrupted',
  // It does not encode paths, so the adapter rejects special characters.
  ...startingWith('preserves the file name '),
  // It supports only one NameNode and never waits.
  'fails over from a standby NameNode and remembers the active one',
  'fails over from a dead NameNode',
  'waits out safe mode and reports each retry',
  'times out if safe mode does not end',
  'times out if every NameNode is in standby',
  'fails quickly if the NameNode is unreachable',
  'reaches a DataNode through the host map',
  // It never retries. The adapter does detect a truncated body, by counting bytes.
  ...startingWith('a read recovers from '),
  ...startingWith('a write recovers from '),
  'keeps resuming a truncated body as long as it makes progress',
  'a delayed first attempt does not corrupt a file written by a retry',
  'a delayed first attempt does not corrupt a file written in place',
  'a delayed rename is either detected or has no effect',
  'a rename succeeds even if its response is lost',
  'does not mistake a login page for an empty response',
  // It does not check whether a file has changed.
  'fails if the file is replaced during a read',
  'fails if the given status is stale',
  // The adapter does not write to a temporary directory.
  'an upload that reaches HDFS after the client gave up leaves no files',
];
