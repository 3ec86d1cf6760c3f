// Gives `SideFile.get()` access to the running task, through a hidden property of the `RowContext`.

/**
 * The property of a `RowContext` that holds the `Context` of its task. All loaded copies of Lisping
 * share this symbol.
 */
export const TASK_CONTEXT: unique symbol = Symbol.for('lisping.task-context') as never; // cast to unique
