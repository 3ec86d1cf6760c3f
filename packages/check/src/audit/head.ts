// Chooses the rows for the runs whose outputs `lisping check` compares, and divides those rows into
// map tasks. Such a run reads only the head, or first rows, of each input.
//
// For example, a head of 100 rows is a single task with the layout `one-task`. With `many-tasks`,
// the same rows go to six tasks, which end after the rows 3, 21, 50, 88, 97 and 100. A correct
// program gives the same rows either way.
import type { TaskSlices } from '@lisping/core';
import type { FileRef } from '@lisping/io';
import { spread } from '../sample/read.ts';
import { mapTask, type Task } from './tasks.ts';

type Split = TaskSlices<FileRef>;

/** The rows at the start of each input, and how tasks divide them. */
export interface Head {
  /** The number of rows of each input. */
  readonly rows: number;
  /**
   * `files` takes the rows from the starts of several files, with one task for each file.
   * `one-task` and `many-tasks` both take the first rows of the input, so runs with those two
   * layouts can be compared.
   */
  readonly layout: 'files' | 'one-task' | 'many-tasks';
  /**
   * The locations of the files that the optimizer skips. With the layout `files`, a run without the
   * optimizer also reads rows from some of these, so that a wrongly skipped file changes its
   * output.
   */
  readonly skipped?: ReadonlySet<string>;
}

/** The most files of one input that are read, and the most skipped files. */
const FILES_MAX = 8;
/**
 * With `many-tasks`, a task ends after each of these numbers of rows, so that tasks have many
 * magnitudes of size.
 */
const EARLY_CUTS = [3, 21, 147, 1029, 7203];
/**
 * A task also ends at these fractions of the rows. If a filter keeps only late rows, those are then
 * divided too.
 */
const LATE_CUTS = [1 / 2, 7 / 8, 31 / 32];

/**
 * Returns the map tasks for the splits of one input. The output of an earlier pass is read
 * completely. A task with several `cuts` runs as several tasks.
 */
export function headTasks(head: Head, splits: readonly Split[], isProgramInput: boolean): Task[] {
  const rows = isProgramInput ? head.rows : Infinity;
  const slices = splits.flat();
  const [first, ...rest] = slices;
  if (first === undefined) return [];
  if (head.layout === 'one-task') return [mapTask([first, ...rest], [rows])];
  if (head.layout === 'many-tasks') return [mapTask([first, ...rest], cutsOf(rows))];
  if (!isProgramInput) return splits.map((split) => mapTask(split));
  const starts = slices.filter(({ file }, at) => file !== slices[at - 1]?.file);
  const isSkipped = ({ file }: Split[0]): boolean => head.skipped?.has(file.location) ?? false;
  const kept = starts.filter((slice) => !isSkipped(slice));
  return [kept, starts.filter(isSkipped)].flatMap((group) => {
    const chosen = spread(group, FILES_MAX);
    return chosen.map((slice) => mapTask([slice], [rows / chosen.length]));
  });
}

/** Returns the ascending row numbers at which the tasks of `many-tasks` end. */
function cutsOf(rows: number): number[] {
  const cuts = [...EARLY_CUTS, ...LATE_CUTS.map((fraction) => Math.ceil(fraction * rows))];
  return [...new Set(cuts.filter((cut) => cut < rows).sort((a, b) => a - b)), rows];
}
