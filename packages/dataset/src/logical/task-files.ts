// Gives `SideFile.get()` access to the files of the running task, through a hidden property of the `RowContext`.

/** The property of a `RowContext` that holds its `TaskFiles`. All loaded copies of Lisping share this symbol. */
export const TASK_FILES: unique symbol = Symbol.for('lisping.task-files') as never; // cast to unique

export interface TaskFiles {
  /** Identifies the task, as a cache key. All operators of one task get the same object. */
  readonly task: object;
  /** Returns the content of a side file. */
  readonly read: (name: string) => Uint8Array;
}
