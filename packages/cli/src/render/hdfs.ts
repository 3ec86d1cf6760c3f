// Formats the output of the `lisping hdfs` subcommands, one line per file.
import type { FileStatus, Transferred } from '@lisping/storage/hdfs';
import { escapeLine } from './terminal/escape.ts';
import { formatBytes } from './terminal/numbers.ts';
import type { Output } from './terminal/output.ts';

/** Formats a listing like `ls -l`. */
export function formatListing(files: readonly FileStatus[], { style }: Output): string {
  const ownerWidth = files.reduce((max, { owner }) => Math.max(max, owner.length), 0);
  return files
    .map((file) => {
      const size = file.kind === 'file' ? formatBytes(file.length) : '';
      const time = new Date(file.modificationTimeMs).toISOString().slice(0, 16).replace('T', ' ');
      const details = `${file.permission.padStart(4)} ${file.owner.padEnd(ownerWidth)} ${size.padStart(10)}  ${time}`;
      const suffix = file.kind === 'directory' ? '/' : '';
      return `${style('dim', details)}  ${escapeLine(file.path)}${suffix}\n`;
    })
    .join('');
}

export function formatTransfers(files: readonly Transferred[]): string {
  return files
    .map(
      ({ from, to, bytes }) => `${escapeLine(from)} → ${escapeLine(to)}  ${formatBytes(bytes)}\n`,
    )
    .join('');
}

export function formatPaths(verb: string, paths: readonly string[]): string {
  return paths.map((path) => `${verb} ${escapeLine(path)}\n`).join('');
}
