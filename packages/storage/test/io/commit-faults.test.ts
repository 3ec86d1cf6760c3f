// Injects each kind of fault at every step of a few small commits to a directory: a crash, an error
// before or after the request takes effect, and the loss of the lock. crashes.test.ts combines
// faults at random, in racing processes.
import { errorCode, LispingError } from '@lisping/core';
import { describe, expect, test } from 'vitest';
import {
  findFiles,
  repairTable,
  toLocation,
  type CommitterOptions,
  type FileSystem,
  type JobSetup,
} from '../../src/io/index.ts';
import { MEMORY, MemoryFileSystem } from '../../src/io/memory.ts';
import { INTENT, isInternal, LOCK, readRecord } from '../../src/io/table/names.ts';
import {
  commit,
  createTree,
  machine,
  MODES,
  partitionedBy,
  stage,
  type Tree,
} from './support/committer-contract.ts';
import { hasCode, treeOf } from './support/contract.ts';
import { SteppedFileSystem, type Perform, type Step } from './support/stepped-file-system.ts';

const TABLE = `${MEMORY}/table`;
/** The machine of all processes. Each finds that the others have ended. */
const processes = machine('here', false);

interface Load {
  readonly name: string;
  readonly hasRename: boolean;
  /** The path of the output within the table, with a slash at its start. */
  readonly output?: string;
  readonly options: CommitterOptions & JobSetup;
  readonly staged: Tree;
  /** The table before and after the commit. */
  readonly before: Tree;
  readonly after: Tree;
}

const BY_DAY = { mode: MODES.written, layouts: partitionedBy('day') };
const KEPT = { _SUCCESS: '', 'day=1/part-00000': 'kept' };
const DAYS = { 'day=2/part-00000': 'new', 'day=3/part-00000': 'new' };
const PART = { 'part-00000': 'new' };

const PARTITIONS: Load = {
  name: 'replaces and adds partitions',
  hasRename: true,
  options: BY_DAY,
  staged: DAYS,
  before: { ...KEPT, _metadata: 'summary', 'day=2/part-00000': 'old', 'day=2/part-00001': 'old' },
  after: { ...KEPT, ...DAYS },
};
const PARTS: Load = {
  name: 'replaces the files of one partition',
  hasRename: true,
  output: '/day=2',
  options: { mode: MODES.overwrite },
  staged: PART,
  before: { ...KEPT, 'day=2/_SUCCESS': '', 'day=2/part-00000': 'old', 'day=2/part-00001': 'old' },
  after: { ...KEPT, 'day=2/_SUCCESS': '', 'day=2/part-00000': 'new' },
};
const WITHOUT_RENAMES: Load = { ...PARTITIONS, name: 'has no renames', hasRename: false };
const NEW_TABLE: Load = {
  name: 'creates the table',
  hasRename: true,
  options: { mode: MODES.create },
  staged: PART,
  before: {},
  after: { _SUCCESS: '', ...PART },
};
const NEW_PARTITION: Load = {
  ...PARTS,
  name: 'creates one partition',
  options: { mode: MODES.create },
  before: KEPT,
};

type NumberedStep = Step & { readonly at: number };

/** Replaces the normal execution of one step. */
type Fault = <T>(effect: () => Promise<T>, trial: Trial) => Promise<T>;

/** The error that stands for a crash. No later request of the process takes effect. */
class Crash extends Error {}

const networkError = (): Error => new LispingError('LISPING_E_NETWORK', 'The connection was lost');
const crash: Fault = () => Promise.reject(new Crash());
const loseRequest: Fault = () => Promise.reject(networkError());
const loseResponse: Fault = (effect) => effect().then(() => Promise.reject(networkError()));

/** One execution of a load, on a table of its own. */
class Trial {
  readonly store = new MemoryFileSystem();
  /** The steps of the latest process. */
  steps: Step[] = [];
  readonly #load: Load;

  constructor(load: Load) {
    this.#load = load;
  }

  /**
   * Commits with a fault at the step `at` of `commitJob`. Returns `acknowledged` or an error code.
   */
  async commit(at = -1, fault = crash): Promise<string> {
    const { before, output = '', staged, options } = this.#load;
    await createTree(this.store, TABLE, before);
    let perform: Perform = (_, effect) => effect();
    const files = new SteppedFileSystem('owner', this.#storage, (...step) => perform(...step));
    const committer = await stage(files, TABLE + output, staged, { ...options, processes });
    perform = this.#performWith(at, fault);
    const outcome = await committer.commitJob().then(() => 'acknowledged', errorCode);
    await committer.abortJob();
    return outcome;
  }

  /** Repairs the table with a fault at the step `at`. */
  async repair(at = -1, fault = crash): Promise<string> {
    const files = new SteppedFileSystem('repair', this.#storage, this.#performWith(at, fault));
    return (await repairTable(files, toLocation(TABLE), { processes })).recovery;
  }

  /** Returns a view of the storage without faults. */
  connect(): FileSystem {
    return new SteppedFileSystem('other', this.#storage, (_, effect) => effect());
  }

  /** Returns the files of the table, without those of commits. */
  async visible(): Promise<Tree> {
    const entries = Object.entries(await treeOf(this.store, TABLE));
    return Object.fromEntries(entries.filter(([path]) => !path.split('/').some(isInternal)));
  }

  async has(name: string): Promise<boolean> {
    return (await this.store.status(`${TABLE}/${name}`)) !== null;
  }

  get #storage() {
    return { store: this.store, hasRename: this.#load.hasRename };
  }

  /** Performs the steps of one process, one at a time. */
  #performWith(at: number, fault: Fault): Perform {
    const steps: Step[] = [];
    this.steps = steps;
    let previous: Promise<unknown> = Promise.resolve();
    return (step, effect) => {
      const isFaulty = steps.push(step) - 1 === at;
      const result = previous.then(() => (isFaulty ? fault(effect, this) : effect()));
      previous = result.catch((error: unknown) => error instanceof Crash && Promise.reject(error));
      previous.catch(() => undefined);
      return result;
    };
  }
}

/** Returns the steps of a commit without faults, each with its number. */
async function listSteps(load: Load): Promise<NumberedStep[]> {
  const trial = new Trial(load);
  expect(await trial.commit()).toBe('acknowledged');
  expect(await treeOf(trial.store, TABLE)).toEqual(load.after);
  return trial.steps.map((step, at) => ({ ...step, at }));
}

/** Returns the number of the first step whose label matches. */
function numberOf(steps: readonly NumberedStep[], label: RegExp): number {
  return steps.find((step) => label.test(step.label))?.at ?? expect.unreachable();
}

/**
 * The step at which a commit takes effect: the marker of the journal, or the rename of the whole
 * staging area.
 */
const COMMIT_POINT = /^create .*\/committed$|^rename .*\/output$/;
const partsOf = (tree: Tree): Tree =>
  Object.fromEntries(Object.entries(tree).filter(([path]) => /part-/.test(path)));

describe.each([PARTITIONS, PARTS, WITHOUT_RENAMES, NEW_TABLE, NEW_PARTITION])(
  'a commit that $name',
  (load) => {
    const { before, after, output = '' } = load;

    test('is undone after a crash before its commit point, and completed after a later one', async () => {
      const steps = await listSteps(load);
      for (const { at, label } of steps.filter(({ isChange }) => isChange)) {
        const trial = new Trial(load);
        await trial.commit(at, crash);
        const expected = at > numberOf(steps, COMMIT_POINT) ? after : before;
        // Other programs trust `_SUCCESS`, and Lisping trusts a table without an intent.
        const isInterrupted = await trial.has(INTENT);
        if (!isInterrupted || (await trial.has(`${output}/_SUCCESS`.slice(1))))
          expect(await trial.visible(), label).toEqual(expected);
        const recovery = expected === after ? 'completed' : 'undone';
        if (await trial.has(LOCK)) {
          expect(await trial.repair(), label).toBe(isInterrupted ? recovery : 'nothing');
          expect(await treeOf(trial.store, TABLE), label).toEqual(expected);
        }
      }
    });

    test.each([
      ['request', loseRequest],
      ['response', loseResponse],
    ])('reports its true outcome if any one %s is lost', async (_, fault) => {
      const steps = await listSteps(load);
      // A query has no effect, so losing its response is the same as losing the request.
      for (const { at, label } of steps.filter((step) => step.isChange || fault === loseRequest)) {
        const trial = new Trial(load);
        const outcome = await trial.commit(at, fault);
        expect(['acknowledged', 'LISPING_E_NETWORK'], label).toContain(outcome);
        expect(await trial.visible(), label).toEqual(outcome === 'acknowledged' ? after : before);
        expect([await trial.has(INTENT), await trial.has(LOCK)], label).toEqual([false, false]);
      }
    });
  },
);

describe.each([PARTITIONS, WITHOUT_RENAMES])('the recovery of a commit that $name', (load) => {
  test.each([
    ['before', 0, load.before],
    ['after', 1, load.after],
  ])('can crash at any step, after a crash %s the commit point', async (_, offset, expected) => {
    const crashesAt = numberOf(await listSteps(load), COMMIT_POINT) + offset;
    const whole = new Trial(load);
    await whole.commit(crashesAt, crash);
    await whole.repair();
    for (const [at, { isChange, label }] of whole.steps.entries()) {
      if (!isChange) continue;
      const trial = new Trial(load);
      await trial.commit(crashesAt, crash);
      await trial.repair(at, crash).catch(() => undefined);
      if (await trial.has('_SUCCESS')) expect(await trial.visible(), label).toEqual(expected);
      await trial.repair();
      expect(await trial.visible(), label).toEqual(expected);
    }
  });
});

test('a commit whose undo fails too leaves the table unreadable until a repair', async () => {
  const trial = new Trial(PARTITIONS);
  const at = numberOf(await listSteps(PARTITIONS), COMMIT_POINT);
  const outcome = await trial.commit(at, async (effect, { store }) => {
    await createTree(store, TABLE, { 'day=3/foreign': 'row' });
    return await loseRequest(effect, trial);
  });
  expect(outcome).toBe('LISPING_E_TABLE_INCOMPLETE');
  await expect(findFiles(trial.store, toLocation(TABLE), { depth: 'all' })).rejects.toEqual(
    hasCode('LISPING_E_TABLE_INCOMPLETE'),
  );
  await trial.store.delete(`${TABLE}/day=3/foreign`);
  expect(await trial.repair()).toBe('undone');
  expect(await treeOf(trial.store, TABLE)).toEqual(PARTITIONS.before);
});

// `lisping repair --take-over` breaks the lock of an owner that may only have paused. No file
// system can fence off that owner (ADR 55), so it goes on until its next check of the lock.
describe.each([PARTITIONS, PARTS, WITHOUT_RENAMES])('the lock of a commit that $name', (load) => {
  const { before, after } = load;
  const lockFile = `${TABLE}/${LOCK}`;

  /** Returns the steps before which the owner holds the lock, up to its last look at the lock. */
  async function listLockedSteps(): Promise<NumberedStep[]> {
    const steps = await listSteps(load);
    const claim = numberOf(steps, /^claim /);
    // The owner learns from the next two steps that it has the lock. It reads the lock again before
    // it deletes it.
    return steps.slice(claim + 3, numberOf(steps, /^delete .*\.lock$/));
  }

  test('can pass to another process at any step, which later finds a whole commit or none', async () => {
    const steps = await listLockedSteps();
    const otherLock = JSON.stringify({ id: 'other', ...processes.current });
    for (const { at, label } of steps) {
      const trial = new Trial(load);
      const outcome = await trial.commit(at, async (effect, { store }) => {
        await createTree(store, TABLE, { [LOCK]: otherLock });
        return await effect();
      });
      expect(await readRecord(trial.store, lockFile), label).toMatchObject({ id: 'other' });
      if (at <= numberOf(steps, /\/backed-up$/)) {
        // The owner publishes nothing, and leaves the recovery to the holder of the lock.
        expect(Object.values(await trial.visible()), label).not.toContain('new');
        expect(await trial.has(INTENT), label).toBe(true);
      }
      await trial.repair();
      const isCommitted = at >= numberOf(steps, COMMIT_POINT);
      expect(await treeOf(trial.store, TABLE), label).toEqual(isCommitted ? after : before);
      if (!isCommitted) expect(outcome, label).toBe('LISPING_E_OUTPUT_TAKEN');
    }
  });

  test('can be broken at any step by a run that repairs and loads the table at once', async () => {
    const steps = await listLockedSteps();
    const added = { 'day=9/part-00000': 'other' };
    const backupStart = numberOf(steps, /\/backup\/started$/);
    const publishStart = numberOf(steps, /\/backed-up$/);
    const commitPoint = numberOf(steps, COMMIT_POINT);
    for (const { at, label } of steps.filter(({ isChange }) => isChange)) {
      const trial = new Trial(load);
      const outcome = await trial.commit(at, async (effect) => {
        await commit(trial.connect(), TABLE, added, { ...BY_DAY, processes });
        return await effect();
      });
      await trial.repair();
      const rows = partsOf(await trial.visible());
      if (at > commitPoint) {
        expect(rows, label).toEqual(partsOf({ ...after, ...added }));
        continue;
      }
      expect(outcome, label).toBe('LISPING_E_OUTPUT_TAKEN');
      // A move into the backup fails once the recovery has deleted that directory. Nothing stops a
      // delayed request to publish, or a delayed copy in S3, so the error tells the user to check
      // the partitions.
      const isPublishing = at > publishStart && at < commitPoint;
      const isCopying = !load.hasRename && at > backupStart && at < commitPoint;
      const unchanged = partsOf({ ...before, ...added });
      if (isCopying) expect(rows, label).toMatchObject(partsOf({ ...KEPT, ...added }));
      else if (isPublishing) expect(rows, label).toMatchObject(unchanged);
      else expect(rows, label).toEqual(unchanged);
    }
  });
});

describe('a stored record', () => {
  /**
   * Returns a table whose commit has crashed just before its commit point, and the text of one of
   * its files.
   */
  async function interrupt(name: string): Promise<{ trial: Trial; text: string }> {
    const trial = new Trial(PARTITIONS);
    await trial.commit(numberOf(await listSteps(PARTITIONS), COMMIT_POINT), crash);
    return { trial, text: (await treeOf(trial.store, TABLE))[name] ?? expect.unreachable() };
  }
  const prefixesOf = (text: string): string[] =>
    Array.from({ length: text.length }, (_, length) => text.slice(0, length));

  async function expectRefused(name: string, damage: (text: string) => string[], code: string) {
    const { trial, text } = await interrupt(name);
    const files = await trial.visible();
    for (const damaged of damage(text)) {
      await createTree(trial.store, TABLE, { [name]: damaged });
      // The signal ends the wait for a lock.
      const options = {
        processes,
        signal: AbortSignal.abort(new LispingError('LISPING_E_TABLE_LOCKED', 'Waited')),
      };
      const outcome = await repairTable(trial.store, toLocation(TABLE), options).catch(errorCode);
      expect(outcome, damaged).toBe(code);
    }
    expect(await trial.visible()).toEqual(files);
    await createTree(trial.store, TABLE, { [name]: text });
    await trial.repair();
    expect(await treeOf(trial.store, TABLE)).toEqual(PARTITIONS.before);
  }

  /** Returns copies of a JSON object, in each of which one member has one of `values`. */
  const varying =
    (names: readonly string[], values: readonly unknown[]) =>
    (text: string): string[] =>
      names.flatMap((name) =>
        values.map((value) => JSON.stringify({ ...(JSON.parse(text) as object), [name]: value })),
      );
  const OUTSIDE = ['..', '../a', 'a/../..', '/a', 'a//b', '.', 7];

  test('an intent that is cut at any length is not acted on', () =>
    expectRefused(INTENT, prefixesOf, 'LISPING_E_TABLE_INCOMPLETE'));

  test('an intent is not acted on if any one member is missing, or leads out of the table', () =>
    expectRefused(
      INTENT,
      (text) => [
        ...varying(
          ['id', 'output', 'removed', 'added', 'files', 'summaryFiles'],
          [undefined, ...OUTSIDE],
        )(text),
        ...varying(['format'], [0, 1.5, '1', null])(text),
        ...varying(
          ['removed', 'added', 'files', 'summaryFiles'],
          ['', ...OUTSIDE].map((path) => ['day=2', path]),
        )(text),
      ],
      'LISPING_E_TABLE_INCOMPLETE',
    ));

  test('a lock that is cut at any length is not broken', () =>
    expectRefused(LOCK, prefixesOf, 'LISPING_E_TABLE_LOCKED'));

  test('a lock from another or an unknown PID namespace is not broken', () =>
    expectRefused(LOCK, varying(['pidNamespace'], ['other', undefined]), 'LISPING_E_TABLE_LOCKED'));
});
