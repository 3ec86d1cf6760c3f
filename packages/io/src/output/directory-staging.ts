// The staging area of a file system that can rename directories.
import type { FileSystem, StagingArea } from '../file-system.ts';
import { childOf } from '../location.ts';
import { listFiles } from './tree.ts';

/** Stages the files for `output` in a subdirectory of `workspace`. */
export function directoryStaging(
  files: FileSystem,
  output: string,
  workspace: string,
): StagingArea {
  const directory = childOf(workspace, 'output');
  return {
    workspace,
    directory,
    isAtomic: true,
    add: ({ name, content }) => files.create(childOf(directory, name), content),
    list: () => listFiles(files, directory),
    publish: (path) => files.move(childOf(directory, path), childOf(output, path)),
    discard: () => files.delete(workspace).catch(() => undefined),
  };
}
