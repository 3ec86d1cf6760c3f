// Recognizes the files that a desktop creates in a folder without being asked. They hold nothing of
// the user's, so they never keep a run from writing a directory.
import { posix } from 'node:path';

const DESKTOP_NAMES: readonly RegExp[] = [
  // macOS: Finder's settings, and a folder's translated name and icon.
  /^(\.DS_Store|\.localized|Icon\r)$/,
  // macOS: the extended attributes of a file, on a disk that cannot store them.
  /^\._./,
  // Windows: Explorer's settings and thumbnails.
  /^(desktop\.ini|(eh)?thumbs\.db)$/i,
  // Windows: the origin of a download, which becomes a file in WSL. Windows sees its colon as
  // U+F03A.
  /.[:\uF03A]Zone\.Identifier$/,
  // KDE: Dolphin's settings.
  /^\.directory$/,
];

/** Returns whether the last name of a path is that of a desktop's file. */
export function isDesktopFile(path: string): boolean {
  const name = posix.basename(path);
  return DESKTOP_NAMES.some((pattern) => pattern.test(name));
}
