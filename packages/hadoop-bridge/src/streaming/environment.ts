// Reads the task's details from the environment. Hadoop Streaming passes each job property as a
// variable, with every non-alphanumeric character replaced by `_`.

/** The task that a child runs, and its input split. */
export interface TaskEnvironment {
  readonly task: number;
  readonly attempt: number;
  /** The path of the split's file, without scheme and host. */
  readonly inputFile: string;
  /** Hadoop kills a task that reports no progress for this long. 0 means no timeout. */
  readonly timeoutMs: number;
  /** The URL of the directory whose content Hadoop commits if this attempt succeeds. */
  readonly outputDirectory: string;
  /** The file with the container's credentials. */
  readonly tokenFile: string | undefined;
}

const TIMEOUT_MS = 600_000; // Hadoop's default

/**
 * Reads the environment of a child.
 *
 * @example
 * const { task, attempt } = taskEnvironment(process.env);
 */
export function taskEnvironment(
  env: Readonly<Record<string, string | undefined>>,
): TaskEnvironment {
  return {
    task: numberOf(env['mapreduce_task_partition']) ?? 0,
    attempt: numberOf(env['mapreduce_task_attempt_id']?.split('_').at(-1)) ?? 0,
    inputFile: pathOf(env['mapreduce_map_input_file'] ?? ''),
    timeoutMs: numberOf(env['mapreduce_task_timeout']) ?? TIMEOUT_MS,
    outputDirectory: env['mapreduce_task_output_dir'] ?? '',
    tokenFile: env['HADOOP_TOKEN_FILE_LOCATION'],
  };
}

/**
 * Returns the directory of an attempt below the job's `output`. Only its end comes from the JVM,
 * which replaces the characters of a variable that its encoding lacks.
 */
export function attemptDirectory(
  { outputDirectory }: TaskEnvironment,
  output: string | undefined,
): string {
  const [ofAttempt] = /\/_temporary\/\d+\/_temporary\/\w+$/.exec(outputDirectory) ?? [];
  return output === undefined || ofAttempt === undefined
    ? outputDirectory
    : `hdfs://${output}${ofAttempt}`;
}

function numberOf(text: string | undefined): number | undefined {
  return text !== undefined && /^\d+$/.test(text) ? Number(text) : undefined;
}

/** Reduces `hdfs://host:8020/in/f` and `file:/in/f` to `/in/f`. Hadoop does not escape the path. */
function pathOf(location: string): string {
  return location.replace(/^[A-Za-z][A-Za-z0-9+.-]*:(\/\/[^/]*)?(?=\/)/, '');
}
