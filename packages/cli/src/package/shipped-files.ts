// Lists the files of a folder that belong to Lisping, without those that other programs leave
// there. Such a file would give two clones of one commit different versions.
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isDesktopFile } from '@lisping/storage/io';

/** The swap files, locks and backups of editors. No file of Lisping has such a name. */
const EDITOR_NAMES: readonly RegExp[] = [
  // Vim's and Kate's swap files are hidden, as is Emacs's lock, which is a link without a target.
  /^\./,
  // Emacs saves unsaved changes as `#name#`.
  /^#.*#$/,
  // Backups, and Vim's swap file where it is not hidden.
  /(~|\.(bak|orig|save|sw[a-p]))$/,
  // The temporary files of JetBrains' editors.
  /___jb_\w+___$/,
];

/** Expands the folders among `paths`, which are relative to `root` and have forward slashes. */
export function listShippedFiles(root: string, paths: readonly string[]): string[] {
  return paths.flatMap((path) => {
    if (!statSync(join(root, path)).isDirectory()) return [path];
    const inFolder = listShippedNames(join(root, path)).map((name) => `${path}/${name}`);
    return listShippedFiles(root, inFolder);
  });
}

/** Returns the names of the files and folders in a folder. */
export function listShippedNames(folder: string): string[] {
  return readdirSync(folder).filter(
    (name) => !isDesktopFile(name) && !EDITOR_NAMES.some((pattern) => pattern.test(name)),
  );
}
