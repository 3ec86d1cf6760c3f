/**
 * Searches mutants each in a process of its own, as many at once as there are cores: a mutant that never
 * returns is ended with its process, and processor time is its own.
 */
import { execFile } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';

/** Real milliseconds that a second of one core may take where others work too. */
const SLOW_MACHINE = 20_000;
/** Beyond the patience of the search itself: what a schedule without end may take. */
const GRACE = 120_000;

/** As large as in the threads of `lisping sim`. */
const YOUNG_GENERATION = '--max-semi-space-size=32';

interface Task {
  readonly name: string;
  /** Of one core, after which the search gives up by itself. */
  readonly seconds: number;
  /** Real milliseconds after which it is taken for one that never ends, where that is to be known soon. */
  readonly patience?: number;
}

/** What the program beside this one prints, a line of JSON; null when it breaks, or does not end. */
export function inProcess(program: string, task: Task): Promise<unknown> {
  const file = fileURLToPath(new URL(program, import.meta.url));
  return new Promise((resolve) => {
    const timeout = task.patience ?? task.seconds * SLOW_MACHINE + GRACE;
    const options = { timeout, killSignal: 'SIGKILL', maxBuffer: 1 << 28 } as const;
    execFile(
      process.execPath,
      [YOUNG_GENERATION, file, JSON.stringify(task)],
      options,
      (error, out, errors) => {
        if (error === null) return resolve(JSON.parse(out));
        process.stderr.write(`${task.name}: ${error.message}\n${errors}\n`);
        resolve(null);
      },
    );
  });
}

/** Does this for each name, in their order, on every core. */
export async function onAllCores(
  names: readonly string[],
  search: (name: string) => Promise<void>,
): Promise<void> {
  const left = names.slice();
  const next = async (): Promise<void> => {
    for (let name = left.shift(); name !== undefined; name = left.shift()) await search(name);
  };
  await Promise.all(Array.from({ length: availableParallelism() }, next));
}
