// What `OutputCommitter` promises, as tests for every file system.
import { errorCode, LispingError } from '@lisping/core';
import { expect, test } from 'vitest';
import type { Processes } from '../../../src/io/commit/lock.ts';
import {
  findFiles,
  OutputCommitter,
  repairTable,
  toLocation,
  type CommitterOptions,
  type FileRef,
  type FileSystem,
  type JobSetup,
  type LockOptions,
  type OutputLayout,
  type PartitionSkipper,
  type RunInput,
} from '../../../src/io/index.ts';
import { contentOf, failing, hasCode, treeOf, type WithFileSystem } from './contract.ts';

/** The text of each file, by its path. */
export type Tree = Readonly<Record<string, string>>;

export async function createTree(files: FileSystem, root: string, tree: Tree): Promise<void> {
  await Promise.all(
    Object.entries(tree).map(([path, text]) => files.create(`${root}/${path}`, contentOf(text))),
  );
}

export const MODES = {
  create: { kind: 'create' },
  overwrite: { kind: 'replace-unpartitioned' },
  written: { kind: 'replace-written' },
  all: { kind: 'replace-all', mayChangeSchema: false },
} as const;

export function partitionedBy(...names: string[]): OutputLayout[] {
  return [{ directory: '', partitionBy: names.map((name) => ({ name })) }];
}

/** Opens a committer, and stages the files of `tree`. */
export async function stage(
  files: FileSystem,
  location: string,
  tree: Tree,
  options: CommitterOptions & JobSetup,
): Promise<OutputCommitter> {
  const committer = await OutputCommitter.open(files, toLocation(location), options);
  await committer.setupJob(options);
  await Promise.all(
    Object.entries(tree).map(([name, text]) =>
      committer.commitTask([{ name, content: contentOf(text) }]),
    ),
  );
  return committer;
}

/** Commits the files of `tree`, or aborts. */
export async function commit(
  ...args: Parameters<typeof stage>
): ReturnType<OutputCommitter['commitJob']> {
  const committer = await stage(...args);
  try {
    return await committer.commitJob();
  } finally {
    await committer.abortJob();
  }
}

/** Describes a run that reads `path`, and skips the directories for which `skips` is true. */
export async function reading(
  files: FileSystem,
  path: string,
  { skips, ...options }: LockOptions & { skips?: (directory: string) => boolean } = {},
): Promise<RunInput> {
  const skipped = new Set<string>();
  const skipper: PartitionSkipper = {
    rejects: async (directories) => directories.map((each) => skips?.(each.path) ?? false),
    onSkipped: (location) => void skipped.add(location),
  };
  const findAgain = async (which: 'unskipped' | 'all'): Promise<FileRef[]> => {
    const walk = { depth: 'all', skipper: which === 'all' ? undefined : skipper } as const;
    return await findFiles(files, toLocation(path), { ...options, ...walk }).catch(
      (error: unknown) => {
        if (errorCode(error).endsWith('_MISSING')) return [];
        throw error;
      },
    );
  };
  return { paths: [path], files: await findAgain('unskipped'), skipped: [...skipped], findAgain };
}

/** The processes of a machine without liveness sockets, on which waiting takes no time. */
export function machine(host: string, isAlive: boolean): Processes {
  return {
    current: { host, pid: 7, pidNamespace: host },
    isAlive: () => isAlive,
    listen: async () => null,
    probe: async () => 'unknown',
    async sleep() {},
  };
}

/** Commits until the process is about to create the marker `marker`, and then dies. */
async function crashBefore(marker: string, ...[files, ...args]: Parameters<typeof stage>) {
  await new Promise<void>((resolve, reject) => {
    const hang = () => new Promise<void>(() => resolve());
    commit(replacingCreation(files, marker, hang), ...args).catch(reject);
  });
}

/**
 * Returns a file system that calls `instead` when a marker would appear. In HDFS, a marker is moved
 * into place.
 */
function replacingCreation(
  files: FileSystem,
  marker: string,
  instead: () => Promise<void>,
): FileSystem {
  return replacing(files, {
    create: (location, content) =>
      location.endsWith(marker) ? instead() : files.create(location, content),
    move: (source, target) => (target.endsWith(marker) ? instead() : files.move(source, target)),
  });
}

/** Returns a file system that differs from `overwrite` in some methods. */
export function replacing(files: FileSystem, methods: Partial<FileSystem>): FileSystem {
  return {
    status: (location) => files.status(location),
    list: (location) => files.list(location),
    read: (file, range) => files.read(file, range),
    create: (location, content) => files.create(location, content),
    createExclusive: (location, bytes) => files.createExclusive(location, bytes),
    move: (source, target) => files.move(source, target),
    delete: (location) => files.delete(location),
    deleteAtMostOnce: (location) => files.deleteAtMostOnce(location),
    stage: (location) => files.stage(location),
    ...methods,
  };
}

export function testCommitter(withFileSystem: WithFileSystem): void {
  /** The test gets the location of an output that holds `tree`. */
  const it = (name: string, tree: Tree, run: Parameters<WithFileSystem>[0]): void =>
    test(name, () =>
      withFileSystem(async (files, root) => {
        await createTree(files, `${root}/out`, tree);
        await run(files, `${root}/out`);
      }),
    );
  const EXISTS = hasCode('LISPING_E_OUTPUT_EXISTS');
  const OLD = { _SUCCESS: '', 'part-00000': 'old', 'part-00001': 'old' };
  const NEW = { 'part-00000': 'new', 'a/b/part-00001': 'deep' };
  const TABLE = { _SUCCESS: '', 'day=1/part-00000': 'one', 'day=2/part-00000': 'two' };
  const DELIVERY = { 'day=2/part-00001': 'second', 'day=3/part-00000': 'third' };
  const LOADED = { _SUCCESS: '', 'day=1/part-00000': 'one', ...DELIVERY };
  const byDay = (mode: keyof typeof MODES) => ({
    mode: MODES[mode],
    layouts: partitionedBy('day'),
  });

  it('shows nothing before the commit, and only the output after it', {}, async (files, out) => {
    const committer = await stage(files, out, NEW, { mode: MODES.create });
    expect(await treeOf(files, out)).toEqual({});
    expect(await committer.commitJob()).toBeNull();
    expect(await treeOf(files, out)).toEqual({ _SUCCESS: '', ...NEW });
    expect(await files.list(out.slice(0, -'/out'.length))).toHaveLength(1);
  });

  it('leaves the old output alone when it aborts', OLD, async (files, out) => {
    const committer = await stage(files, out, NEW, { mode: MODES.overwrite });
    const failed = committer.commitTask([{ name: 'part-00002', content: failing }]);
    await expect(failed).rejects.toThrow();
    await committer.abortJob();
    await committer.abortJob();
    expect(await treeOf(files, out)).toEqual(OLD);
    expect(await files.list(out.slice(0, -'/out'.length))).toHaveLength(1);
  });

  it('commits nothing if a staged file has been deleted', OLD, async (files, out) => {
    const committer = await OutputCommitter.open(files, toLocation(out), { mode: MODES.overwrite });
    const staging = await committer.setupJob();
    await committer.commitTask([{ name: 'part-00007', content: contentOf('lost') }]);
    await (staging.isAtomic ? files.delete(`${staging.directory}/part-00007`) : staging.discard());
    await committer.commitTask([{ name: 'part-00008', content: contentOf('kept') }]);
    await expect(committer.commitJob()).rejects.toThrow('deleted the staged file part-00007');
    await committer.abortJob();
    expect(await treeOf(files, out)).toEqual(OLD);
  });

  it('replaces old output as a whole, and only on request', OLD, async (files, out) => {
    await expect(commit(files, out, NEW, { mode: MODES.create })).rejects.toEqual(EXISTS);
    for (let run = 0; run < 2; run++) {
      await commit(files, out, NEW, { mode: MODES.overwrite });
      expect(await treeOf(files, out)).toEqual({ _SUCCESS: '', ...NEW });
    }
  });

  it('does not replace output that was committed meanwhile', {}, async (files, out) => {
    const committer = await stage(files, out, NEW, { mode: MODES.create });
    await createTree(files, out, OLD);
    await expect(committer.commitJob()).rejects.toEqual(EXISTS);
    await committer.abortJob();
    expect(await treeOf(files, out)).toEqual(OLD);
  });

  it('replaces the written partitions, and keeps the others', TABLE, async (files, out) => {
    await expect(commit(files, out, DELIVERY, byDay('overwrite'))).rejects.toEqual(EXISTS);
    expect(await commit(files, out, DELIVERY, byDay('written'))).toEqual({
      added: 1,
      replaced: 1,
      removed: 0,
      kept: 1,
      replacedDirectories: [{ directory: 'day=2', bytesBefore: 3, bytesAfter: 6 }],
    });
    expect(await treeOf(files, out)).toEqual(LOADED);
  });

  it('replaces all partitions', TABLE, async (files, out) => {
    const changes = await commit(files, out, DELIVERY, byDay('all'));
    expect(changes).toMatchObject({ added: 1, replaced: 1, removed: 1, kept: 0 });
    expect(await treeOf(files, out)).toEqual({ _SUCCESS: '', ...DELIVERY });
  });

  it('commits concurrent runs into a missing table', {}, async (files, out) => {
    const days = ['day=1/part-00000', 'day=2/part-00000', 'day=3/part-00000'];
    await Promise.all(days.map((path) => commit(files, out, { [path]: path }, byDay('written'))));
    const tree = Object.fromEntries(days.map((path) => [path, path]));
    expect(await treeOf(files, out)).toEqual({ _SUCCESS: '', ...tree });
  });

  it('undoes a commit that fails', TABLE, async (files, out) => {
    const full = new LispingError('LISPING_E_DISK_FULL', 'No space left');
    const faulty = replacingCreation(files, '/committed', () => Promise.reject(full));
    const failed = commit(faulty, out, DELIVERY, byDay('written'));
    await expect(failed).rejects.toBe(full);
    expect(await treeOf(files, out)).toEqual(TABLE);
  });

  it('refuses readers after a crash, until the next run undoes it', TABLE, async (files, out) => {
    const options = { ...byDay('written'), processes: machine('here', false) };
    await crashBefore('/committed', files, out, DELIVERY, options);
    expect(await files.status(`${out}/_SUCCESS`)).toBeNull();
    for (const path of ['', '/day=1', '/day=*/part-*', '/day=1/part-00000', '/day=9'])
      await expect(
        findFiles(files, toLocation(out + path), { ...options, depth: 'all' }),
      ).rejects.toEqual(hasCode('LISPING_E_TABLE_INCOMPLETE'));
    await commit(
      files,
      `${out}/day=4`,
      { 'part-00000': 'four' },
      { ...options, layouts: partitionedBy() },
    );
    const added = { 'day=4/_SUCCESS': '', 'day=4/part-00000': 'four' };
    expect(await treeOf(files, out)).toEqual({ ...TABLE, ...added });
  });

  it(
    'a repair takes over from another machine only when it is told to',
    TABLE,
    async (files, out) => {
      const there = { ...byDay('written'), processes: machine('there', true) };
      await crashBefore('/_SUCCESS', files, out, DELIVERY, there);
      const processes = machine('here', false);
      const refusal = await repairTable(files, toLocation(out), { processes }).catch(
        (error: unknown) => error,
      );
      expect(refusal).toEqual(hasCode('LISPING_E_TABLE_LOCKED'));
      const { lockId: id = '', hint } = refusal as LispingError;
      expect(hint).toContain(`--take-over ${id}`);
      const repaired = await repairTable(files, toLocation(out), { processes, takeOver: [id] });
      expect(repaired.recovery).toBe('completed');
      expect(await treeOf(files, out)).toEqual(LOADED);
    },
  );

  it(
    'refuses paths inside a Delta Lake table',
    { '_delta_log/0.json': '', ...TABLE },
    async (files, out) => {
      const refused = hasCode('LISPING_E_TABLE_FORMAT');
      await expect(findFiles(files, toLocation(`${out}/day=1/part-00000`))).rejects.toEqual(
        refused,
      );
      await expect(commit(files, `${out}/day=1`, NEW, { mode: MODES.overwrite })).rejects.toEqual(
        refused,
      );
    },
  );
}
