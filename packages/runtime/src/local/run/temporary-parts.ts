// The parts in a run's local workspace, which nothing reads once they are staged.
import { closeSync, fsyncSync, ftruncateSync, openSync } from 'node:fs';
import type { TemporaryParts } from '@lisping/runtime/driver';
import { localFile, removeQuietly, withWriteErrors } from '@lisping/storage/io';

/** Returns the operations on those parts. Errors show `displayPath`. */
export function temporaryParts(displayPath: string): TemporaryParts {
  return {
    truncate: ({ location, path }, size) =>
      withWriteErrors(displayPath, () => {
        const fd = openSync(location, 'r+');
        try {
          ftruncateSync(fd, size);
          fsyncSync(fd);
        } finally {
          closeSync(fd);
        }
        return localFile(location, path);
      }),
    delete: ({ location }) => removeQuietly(location),
  };
}
