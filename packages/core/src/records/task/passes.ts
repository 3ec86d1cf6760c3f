// The names of the output of tasks and passes.

/** Returns Hadoop's name for a task's part, such as `part-00000`. */
export function partName(task: number): string {
  return `part-${String(task).padStart(5, '0')}`;
}

/**
 * Returns the name of an intermediate pass's output directory. The next pass sees its input files
 * as `pass-1/part-00000` on every host. `pass` starts at 0, but users count from 1.
 */
export function passName(pass: number): string {
  return `pass-${pass + 1}`;
}
