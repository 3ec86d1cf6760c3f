// How the `get()` of a side file reaches the task that calls it: through the context of the row.

/** The property of a `RowContext` that holds its `TaskFiles`. It is shared by all copies of Lisping. */
export const TASK_FILES: unique symbol = Symbol.for('lisping.task-files') as never; // cast to unique

export interface TaskFiles {
  /** The same object for all operators of one task. */
  readonly task: object;
  /** Returns the content of a side file. */
  readonly read: (name: string) => Uint8Array;
}
