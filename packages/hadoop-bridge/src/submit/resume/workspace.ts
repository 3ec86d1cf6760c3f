// The workspace of a run: a private directory in HDFS, next to the output, with all files that its
// passes write.
//
//   CLIENT/work/     the intermediate output of the passes that one client has started
//   CLIENT/output/   the output that one client has staged
//   intact/          shows that the workspace was never deleted, since a running application would create it again
//
// Each client has its own directories. So a client that has lost the run, or an application that it
// has started, cannot change the files that the owner commits.
import { posix } from 'node:path';
import { LispingError } from '@lisping/core';
import { childOf, isHidden, splitOrigin, workspaceTag } from '@lisping/storage/io';
import type { Context } from '../context.ts';
import type { RunLog, RunStart } from './run-log.ts';

const INTACT = 'intact';

export type Storage = Pick<Context, 'fileSystems' | 'createDirectory' | 'createWorkspace'>;

export class Workspace {
  readonly location: string;
  /** This client's directory, and the two directories in it. */
  readonly own: string;
  readonly work: string;
  readonly output: string;
  readonly #storage: Storage;
  readonly #log: RunLog;

  /** Creates the workspace of the log's current run. */
  static async create(storage: Storage, log: RunLog): Promise<Workspace> {
    const location = await storage.createWorkspace(log.start.near, nameOf(log.start));
    await storage.createDirectory(childOf(location, INTACT));
    return new Workspace(storage, log, location);
  }

  /** Returns the workspace of the log's current run, or null if it was deleted or never created. */
  static async find(storage: Storage, log: RunLog): Promise<Workspace | null> {
    for (const location of possibleLocations(log.start)) {
      if ((await storage.fileSystems.status(childOf(location, INTACT))) !== null)
        return new Workspace(storage, log, location);
    }
    return null;
  }

  static async delete({ fileSystems }: Storage, start: RunStart): Promise<void> {
    for (const location of possibleLocations(start)) {
      if ((await fileSystems.status(location)) !== null) await fileSystems.delete(location);
    }
  }

  private constructor(storage: Storage, log: RunLog, location: string) {
    this.location = location;
    this.own = childOf(location, log.client);
    this.work = childOf(this.own, 'work');
    this.output = childOf(this.own, 'output');
    this.#storage = storage;
    this.#log = log;
  }

  /**
   * Moves a directory of the output, which a finished pass of an earlier client has written, into
   * `output`. Each client that reuses the pass does so, and the latest one that has the directory
   * thus has the pass's files.
   *
   * @throws `LISPING_E_OUTPUT_DELETED` if no client has the directory.
   */
  async claimOutput(directory: string): Promise<void> {
    const { fileSystems: files, createDirectory } = this.#storage;
    const target = childOf(this.output, directory);
    for (const client of this.#log.earlierClients) {
      const source = childOf(childOf(this.location, `${client}/output`), directory);
      if ((await files.status(source)) === null) continue;
      await createDirectory(parentOf(target));
      await files.move(source, target);
      // The earlier client may have begun to prepare its commit, by adding files such as
      // `_SUCCESS`.
      for (const { name } of (await files.list(target)) ?? [])
        if (isHidden(name)) await files.delete(childOf(target, name));
      return;
    }
    const message = `The staged output in ${splitOrigin(this.location)[1]} was deleted`;
    throw new LispingError('LISPING_E_OUTPUT_DELETED', message, {
      hint: 'Repeat the command, which then starts a new run.',
    });
  }
}

function nameOf({ near, runId }: RunStart): string {
  return `.lisping-run-${workspaceTag(near)}-${runId.slice(-12)}`;
}

function possibleLocations(start: RunStart): string[] {
  return [parentOf(start.near), start.near].map((parent) => childOf(parent, nameOf(start)));
}

function parentOf(location: string): string {
  const [origin, path] = splitOrigin(location);
  return origin + posix.dirname(path);
}
