// Recognizes the files that lie beside the data of an input directory, and are no part of it.
//
// For example, a directory has `a.csv`, `a.csv~` and `b.csv.crdownload`. The editor's backup would
// repeat the rows of `a.csv`, so a listing skips it. The download may be rows that belong to the
// input and are still arriving, so neither reading nor skipping it is safe, and the run stops.
import { createWarning, type InputFile, type Warning, type WarningKind } from '@lisping/core';
import { isDesktopFile } from '../desktop-files.ts';
import { isHidden } from '../table/names.ts';

/** Returns true for a file that a listing skips: a desktop's, or an editor's backup. */
export function isClutter(path: string): boolean {
  return isDesktopFile(path) || path.endsWith('~');
}

/** Returns true for the name that a program gives a file until it is complete. */
export function isTemporary(path: string): boolean {
  return /\.(?:tmp|part|filepart|crdownload)$/i.test(path) || isUpload(path);
}

/** Returns true for what `hadoop fs -put` is still copying. No reader takes it for data. */
export function isUpload(path: string): boolean {
  return /\._COPYING_(?:\/|$)/.test(path);
}

/** Returns true for a name that a search must look at: a visible one, or the upload of one. */
export function isVisibleOrUpload(path: string): boolean {
  return !isHidden(path.replace(/\._COPYING_$/, ''));
}

/** Collects the stray files that listings have come across, and warns of them. */
export class StrayFiles {
  readonly #skipped = new Set<string>();
  readonly #temporary = new Set<string>();

  /** The `onStray` of a walk. An empty file that is skipped is not worth a note. */
  readonly add = ({ path, size }: InputFile): void => {
    if (isTemporary(path)) this.#temporary.add(path);
    else if (size > 0) this.#skipped.add(path);
  };

  listWarnings(): Warning[] {
    return [
      ...warnOfFirst(
        'LISPING_W_TEMPORARY_FILE',
        this.#temporary,
        (path) => `The input includes ${path}, whose name says that it is still being written`,
      ),
      ...warnOfFirst(
        'LISPING_W_DESKTOP_FILE',
        this.#skipped,
        (path) => `Skipped ${path}, which a desktop or an editor has created`,
      ),
    ];
  }
}

function warnOfFirst(
  kind: WarningKind,
  paths: ReadonlySet<string>,
  describe: (path: string) => string,
): Warning[] {
  const [first] = paths;
  if (first === undefined) return [];
  return [{ ...createWarning(kind, describe(first)), count: paths.size }];
}
