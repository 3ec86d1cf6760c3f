// Chooses the rows of a run that reads only the start of each input, and divides them into map tasks.
import type { TaskSlices } from '@lisping/core';
import type { FileRef } from '@lisping/io';
import { spread } from '../sample/read.ts';
import { mapTask, type Task } from './tasks.ts';

type Split = TaskSlices<FileRef>;

/** The start of each input. Runs with the same `rows` and the same kind of `layout` read the same rows. */
export interface Head {
  /** The number of rows of each input. */
  readonly rows: number;
  /**
   * `files` takes the rows from the starts of several files, with one task for each file. `one-task` and `many-tasks`
   * take the first rows of the input, and differ only in how they divide them.
   */
  readonly layout: 'files' | 'one-task' | 'many-tasks';
  /** The locations of files that the optimizer skips. With `files`, some of them are read besides the others. */
  readonly skipped?: ReadonlySet<string>;
}

/** The most files of one input that are read, and the most skipped files. */
const FILES_MAX = 8;
/** With `many-tasks`, the rows of the first task. */
const FIRST_TASK_ROWS = 3;
/** Each task ends at this many times its start, so that there are few tasks, and they have all magnitudes of size. */
const GROWTH = 7;
/** With `many-tasks`, the last task takes all rows after this many. */
const DIVIDED_ROWS_MAX = 10_000;

/** Returns the map tasks for the splits of one input. The output of an earlier pass is read completely. */
export function headTasks(head: Head, splits: readonly Split[], isProgramInput: boolean): Task[] {
  const rows = isProgramInput ? head.rows : Infinity;
  const slices = splits.flat();
  const [first, ...rest] = slices;
  if (first === undefined) return [];
  if (head.layout === 'one-task') return [mapTask([first, ...rest], [rows])];
  if (head.layout === 'many-tasks') return [mapTask([first, ...rest], growingWindows(rows))];
  if (!isProgramInput) return splits.map((split) => mapTask(split));
  const starts = slices.filter(({ file }, at) => file !== slices[at - 1]?.file);
  const isSkipped = ({ file }: Split[0]): boolean => head.skipped?.has(file.location) ?? false;
  const kept = starts.filter((slice) => !isSkipped(slice));
  return [kept, starts.filter(isSkipped)].flatMap((group) => {
    const chosen = spread(group, FILES_MAX);
    return chosen.map((slice) => mapTask([slice], [rows / chosen.length]));
  });
}

function growingWindows(rows: number): number[] {
  const ends: number[] = [];
  for (let end = FIRST_TASK_ROWS; end < Math.min(rows, DIVIDED_ROWS_MAX); end *= GROWTH)
    ends.push(end);
  return [...ends, rows];
}
