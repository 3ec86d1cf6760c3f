// Chooses the rows for the runs whose outputs `lisping check` compares, and divides those rows into
// map tasks. Such a run reads the head, or first rows, of each input, which may be all of them.
//
// For example, a head of 100 rows is a single task with the layout `one-task`. With `many-tasks`,
// the same rows go to six tasks, which end after the rows 3, 21, 50, 88, 97 and 100. With
// `reversed`, these six tasks come in the opposite order, and each reads its rows backward. With
// `shuffled`, the seed orders the tasks and their rows, and with `small-tasks`, each has 16 rows.
// A correct program gives the same rows in all these cases.
import { plural, type TaskSlices } from '@lisping/core';
import type { ResolvedInputs } from '@lisping/runtime/driver';
import type { FileRef } from '@lisping/storage/io';
import { spread } from '../harness/read.ts';
import type { RecordRange } from './spool.ts';
import { mapTask, type MapTask } from './tasks.ts';

type Split = TaskSlices<FileRef>;
type TaskSizes = 'mixed' | 'small';

/** The rows at the start of each input, and how tasks divide them. */
export interface Head {
  /** The number of rows of each input, or Infinity for all. */
  readonly rows: number;
  /**
   * Where the rows come from. `first-rows` takes them from the start of the input. `several-files`
   * takes them from the starts of several files, and gives each file its own tasks.
   */
  readonly selection: 'first-rows' | 'several-files';
  /** How the selected rows are divided and ordered. Runs that differ only in this must agree. */
  readonly layout: 'one-task' | 'many-tasks' | 'reversed' | 'shuffled' | 'small-tasks';
  /**
   * The locations of the files that the optimizer skips. With `several-files`, a run without the
   * optimizer also reads rows from some of these, so that a wrongly skipped file changes its
   * output.
   */
  readonly skipped?: ReadonlySet<string>;
  /** Selects records at which a new task must begin. Only a layout that `isDivided` uses it. */
  readonly startsTask?: RecordTest | undefined;
}

/** Tests a record, given the index of the pass that reads it, and its offset in its file. */
export type RecordTest = (pass: number, offset: number) => boolean;

/** The most files of one input that are read, and the most skipped files. */
const FILES_MAX = 8;
/**
 * If rows are divided, a task ends after each of these numbers of rows, so that tasks have many
 * magnitudes of size.
 */
const EARLY_CUTS = [3, 21, 147, 1029, 7203];
/**
 * A task also ends at these fractions of the rows. If a filter keeps only late rows, those are then
 * divided too.
 */
const LATE_CUTS = [1 / 2, 7 / 8, 31 / 32];
/** The layout `small-tasks` has at most this many tasks for an input, of at least this size. */
const SMALL_TASKS = { countMax: 500, rowsMin: 16 };
/** Every task loads the side files. If they are larger than this, there are only two tasks. */
const CHEAP_SIDE_BYTES = 2 ** 20;

/** Returns true if the layout gives the rows of each input to several tasks. */
export function isDivided(layout: Head['layout']): boolean {
  return layout !== 'one-task';
}

/** Describes the rows of a head for a message, as in "the first 100 rows of each input". */
export function describeHead(
  { rows, selection }: Pick<Head, 'rows' | 'selection'>,
  { files }: ResolvedInputs,
  noun: string = 'row',
): string {
  const hasSeveralFiles = [...files.values()].some(({ length }) => length > 1);
  return selection === 'several-files' && hasSeveralFiles
    ? `${plural(rows, noun)} of each input, in equal parts from the starts of up to ${FILES_MAX} of its files`
    : `the first ${plural(rows, noun)} of each input`;
}

/**
 * Returns the map tasks for the splits of one input. The output of an earlier pass is read
 * completely. If the layout `isDivided`, the engine divides each task once it knows its rows.
 */
export function headTasks(
  head: Head,
  splits: readonly Split[],
  isProgramInput: boolean,
): MapTask[] {
  const rows = isProgramInput ? head.rows : Infinity;
  const slices = splits.flat();
  const [first, ...rest] = slices;
  if (first === undefined) return [];
  if (head.selection === 'first-rows' || !isProgramInput) return [mapTask([first, ...rest], rows)];
  const starts = slices.filter(({ file }, at) => file !== slices[at - 1]?.file);
  const isSkipped = ({ file }: Split[0]): boolean => head.skipped?.has(file.location) ?? false;
  const kept = starts.filter((slice) => !isSkipped(slice));
  return [kept, starts.filter(isSkipped)].flatMap((group) => {
    const chosen = spread(group, FILES_MAX);
    return chosen.map((slice) => mapTask([slice], rows / chosen.length));
  });
}

/**
 * Divides a number of rows among tasks. `sideBytes` is the size of their side files, which include
 * the broadcast tables. Even without rows there is one task, since it may emit at its end. A task
 * also begins at each of the `starts`.
 */
export function divideRows(
  rows: number,
  sizes: TaskSizes,
  sideBytes: number,
  starts: readonly number[],
): RecordRange[] {
  const cuts = sideBytes > CHEAP_SIDE_BYTES ? [Math.ceil(rows / 2)] : chooseCuts(rows, sizes);
  const inner = [...cuts, ...starts].filter((cut) => cut > 0 && cut < rows);
  const ends = [...new Set(inner.sort((a, b) => a - b)), rows];
  return ends.map((end, at) => ({ start: ends[at - 1] ?? 0, end }));
}

function chooseCuts(rows: number, sizes: TaskSizes): number[] {
  if (sizes === 'mixed')
    return [...EARLY_CUTS, ...LATE_CUTS.map((fraction) => Math.ceil(fraction * rows))];
  const size = Math.max(SMALL_TASKS.rowsMin, Math.ceil(rows / SMALL_TASKS.countMax));
  return Array.from({ length: Math.ceil(rows / size) }, (_, task) => task * size);
}
