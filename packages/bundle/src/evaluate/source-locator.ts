// Finds the position in the user's source at which a job threw an error.
import { dirname, resolve } from 'node:path';
import type { SourceRef } from '@lisping/core';
import { decodeSourceName, findSourceLocation } from '@lisping/host';
import type { Bundle } from './bundle.ts';
import { displayPath } from './display-path.ts';

/** Maps errors to locations in the user's source. */
export interface SourceLocator {
  /** Returns the innermost frame of `error`, or of its causes, that is in the job's bundle. */
  find(error: unknown): SourceRef | undefined;
}

/** Creates a locator for the bundle that was imported from `url`. */
export function createSourceLocator(
  bundle: Pick<Bundle, 'file' | 'sourceMap'>,
  url: string,
): SourceLocator {
  const mapped = {
    url,
    sourceMap: bundle.sourceMap,
    displayPath: (source: string) =>
      displayPath(resolve(dirname(bundle.file), decodeSourceName(source))),
  };
  return { find: (error) => findSourceLocation(error, mapped) };
}
