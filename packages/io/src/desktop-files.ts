// Recognizes the files that a desktop creates in a folder without being asked. They hold nothing of
// the user's, so they never keep a run from writing a directory.
import { posix } from 'node:path';
import { createWarning, type Warning } from '@lisping/core';
import type { FileRef } from './file-system.ts';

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

/**
 * Warns of the desktop's files among the files of an input. They are not skipped, since Hadoop
 * would read them.
 */
export function desktopFileWarnings(files: readonly FileRef[]): Warning[] {
  const found = files.filter(({ path, size }) => size > 0 && isDesktopFile(path));
  if (found[0] === undefined) return [];
  const message = `The input includes ${found[0].path}, which Windows or macOS has created, and which is read as data`;
  return [{ ...createWarning('LISPING_W_DESKTOP_FILE', message), count: found.length }];
}
