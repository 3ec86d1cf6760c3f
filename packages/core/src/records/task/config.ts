// The configuration of a task attempt. The same configuration and input always produce the same
// bytes, so the simulator can cache results. The exception is a map task that has a `heap`.
import type { LispingError } from '../errors/lisping-error.ts';
import type { AnyJob } from '../job/any-job.ts';

/** Measures the memory of the thread that runs a task. */
export interface HeapGauge {
  /** Returns the bytes of the heap and of all buffers, including garbage. It must be quick. */
  usedBytes(): number;
  collectGarbage(): void;
}

/** The configuration of one attempt. */
export interface TaskConfig {
  readonly job: AnyJob;
  /** The task's number, starting at 0. */
  readonly task: number;
  /** The attempt's number, starting at 0. */
  readonly attempt: number;
  /** The number of reduce tasks. 0 makes the job map-only even if it has a `reduce`. */
  readonly reduces: number;
  readonly parameters: Readonly<Record<string, string>>;
  /** The local paths of the side files, by name. */
  readonly files?: Readonly<Record<string, string>> | undefined;
  /** The value of `context.memoryBytes`. */
  readonly memoryBytes?: number;
  /**
   * Lets a map task find the memory that the accumulators of a custom fold hide, as in a Set or a
   * private field. How many values each accumulator gets then varies from run to run.
   */
  readonly heap?: HeapGauge | undefined;
  /** The value of `context.scratchDirectory`. */
  readonly scratchDirectory?: string | undefined;
  /** Receives the messages passed to `context.status`. */
  readonly onStatus?: (text: string) => void;
  /** Called when a timer or promise emits or counts after the job's function has returned. */
  readonly onLate?: ((error: LispingError) => void) | undefined;
  /** Called when the job reads `context.attempt`, since its attempts may then differ. */
  readonly onAttempt?: () => void;
  /** Receives each output pair as it was emitted, for the job's `final`. */
  readonly onResult?: (key: unknown, value: unknown) => void;
}

/** The configuration of a map attempt. `file` is the path of its split's first file. */
export interface MapConfig extends TaskConfig {
  readonly file: string;
}
