// Names for files that are being written or are about to be deleted.
import { randomBytes } from 'node:crypto';
import { childOf } from './hdfs-path.ts';

/** A random path in `directory`. Its name starts with a dot, so jobs do not read it as input. */
export function temporaryPathIn(directory: string): string {
  return childOf(directory, `.lisping-${randomBytes(8).toString('hex')}`);
}
