// The staging area of a file system that can rename directories.
import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import { isUrl } from '@lisping/core';
import type { FileSystem, FoundWorkspace, OwnerState, StagingArea } from '../file-system.ts';
import { ancestorsOf, LocationResolver } from '../identity.ts';
import { childOf } from '../location.ts';
import { isWorkspace } from './names.ts';
import { listFiles } from './tree.ts';

/** Stages the files for `output` in `directory`, which lies within `workspace`. */
export function directoryStaging(
  files: FileSystem,
  output: string,
  workspace: string,
  directory: string = childOf(workspace, 'output'),
): StagingArea {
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

/**
 * Returns the hash in a workspace's name that identifies its output. For a local path, only the
 * last component is hashed, since containers may mount one directory at different paths.
 */
export function workspaceTag(output: string): string {
  const resolver = new LocationResolver();
  const name = isUrl(output) ? resolver.identify(output) : basename(resolver.resolve(output));
  return createHash('sha256').update(name).digest('hex').slice(0, 16);
}

/** Implements `FileSystem.findWorkspaces`. A workspace lies in its output, or next to it. */
export async function findWorkspaceDirectories(
  files: Pick<FileSystem, 'status' | 'list' | 'delete'>,
  output: string,
  ownerStateOf: (parent: string, name: string) => Promise<OwnerState> = async () => 'unknown',
): Promise<FoundWorkspace[]> {
  const tag = workspaceTag(output);
  const found: FoundWorkspace[] = [];
  for (const { directory, path } of ancestorsOf(output).slice(0, 2)) {
    const isInside = path === '';
    // A user may own a table, but not be allowed to list the directory of its database.
    const listing = isInside ? files.list(directory) : files.list(directory).catch(() => null);
    for (const { name } of (await listing) ?? []) {
      if (!isWorkspace(name) || !(isInside || name.includes(tag))) continue;
      const location = childOf(directory, name);
      const status = await files.status(location);
      if (status === null) continue;
      found.push({
        id: name,
        location,
        modifiedMs: status.modifiedMs ?? null,
        owner: await ownerStateOf(directory, name),
        delete: () => files.delete(location),
      });
    }
  }
  return found;
}
