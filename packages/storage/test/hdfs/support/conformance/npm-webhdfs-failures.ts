// The conformance cases that the npm package `webhdfs` 1.2.0 cannot pass behind the adapter, with
// the reasons. The suite requires each of them to fail.
import { CONFORMANCE_CASES } from './index.ts';

const startingWith = (prefix: string): string[] =>
  CONFORMANCE_CASES.map(({ name }) => name).filter((name) => name.startsWith(prefix));

export const NPM_WEBHDFS_FAILURES: readonly string[] = [
  // It knows no proxy users.
  'impersonates a user with doAs',
  // Its network errors cannot be mapped to error codes.
  'a read fails if every attempt hits a login page',
  'a read fails if every attempt hits a dead DataNode',
  'fails and leaves no files if every upload is interrupted',
  // It cannot repair a redirect in which the NameNode has composed a character.
  'preserves the file name "e\u0301"',
  // It supports only one NameNode and never waits.
  'fails over from a standby NameNode and remembers the active one',
  'fails over from a dead NameNode',
  'waits out safe mode and reports each retry',
  'times out if every NameNode is in standby',
  'fails quickly if the NameNode is unreachable',
  'reaches a DataNode through the host map',
  // It never retries. The adapter does detect a truncated body, by counting bytes.
  ...startingWith('a read recovers from '),
  ...startingWith('a write recovers from ').filter(
    (name) => !name.endsWith('a lost rename response'),
  ),
  'keeps resuming a truncated body as long as it makes progress',
  'a delayed first attempt does not corrupt a file written by a retry',
  'a delayed first attempt does not corrupt a file written in place',
  'a delayed rename is either detected or has no effect',
  'does not mistake a login page for an empty response',
  // The adapter does not write to a temporary directory.
  'an upload that reaches HDFS after the client gave up leaves no files',
];
