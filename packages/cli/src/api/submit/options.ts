// The options of `submit()`, and their validation.
import { assertKnownOptions, LispingError } from '@lisping/core';
import { isRecordOfStrings, validateSharedOptions, type RunProgress } from '@lisping/runtime';
import { parseServerUrls } from '../../flags/server-url.ts';
import { usageError } from '../../flags/usage-error.ts';

/** The options of `submit()` that select a Hadoop cluster and the way to submit to it. */
export interface ClusterOptions {
  /**
   * The ResourceManager's web address, such as `http://HOST:8088`. Separate HA ResourceManagers with
   * commas. [default: from `HADOOP_CONF_DIR`]
   */
  readonly resourceManager?: string | undefined;
  /**
   * The NameNode's web address, such as `http://HOST:9870`. Separate HA NameNodes with commas.
   * [default: `LISPING_NAMENODE`, or from the cluster's configuration]
   */
  readonly nameNode?: string | undefined;
  /** Submits through YARN's REST API or the local `hadoop` command. [default: auto-detect] */
  readonly via?: 'http' | 'cli' | undefined;
  /** The YARN queue. [default: chosen by the cluster] */
  readonly queue?: string | undefined;
  /** Hadoop properties for the job, like `hadoop -D`. */
  readonly properties?: Readonly<Record<string, string>> | undefined;
  /** Uploads the running Node.js binary, for clusters without Node.js. [default: false] */
  readonly shipNode?: boolean | undefined;
}

/** The options of `submit()`. Relative HDFS paths start at the user's home directory. */
export interface SubmitOptions extends ClusterOptions {
  /** Files, directories, globs or comma-separated lists in HDFS. Omit it for a job with a `source`. */
  readonly input?: string | readonly string[] | undefined;
  /** Reads the subdirectories of input directories, to any depth. [default: false] */
  readonly recursive?: boolean | undefined;
  /** The output directory in HDFS. It must not exist. */
  readonly output: string;
  /** Also downloads the output to this local directory, which must not exist. */
  readonly fetch?: string | undefined;
  /** Writes the parts as `part-00000.gz` and so on. */
  readonly compress?: 'gzip' | undefined;
  /** The number of reduce tasks. [default: the job's `reduces`, or 1] */
  readonly reduces?: number | undefined;
  /** The size of an input split in bytes. [default: the HDFS block size] */
  readonly splitBytes?: number | undefined;
  /** The values for `context.parameter()`. */
  readonly parameters?: Readonly<Record<string, string>> | undefined;
  /** The side files for `context.file()`: a local path or an HDFS URL for each name. */
  readonly files?: Readonly<Record<string, string>> | undefined;
  /** Environment variables for the tasks. [default: `{ TZ: 'UTC' }`] */
  readonly env?: Readonly<Record<string, string>> | undefined;
  /** Fails with `LISPING_E_STRICT`, and leaves no output, if there are warnings. [default: false] */
  readonly strict?: boolean | undefined;
  /** Kills the application and removes its files. Output that is already complete stays in HDFS. */
  readonly signal?: AbortSignal | undefined;
  /** Called each time Hadoop is polled. The job may end before a phase is seen to finish. */
  readonly onProgress?: ((progress: SubmitProgress) => void) | undefined;
  /** Receives messages about the route, each accepted application, and retries. */
  readonly onNotice?: ((message: string) => void) | undefined;
}

/**
 * The progress of a phase on Hadoop, in the shape that `run()` reports.
 * `bytes` is always 0 of 0. So is `tasks` with the `hadoop` command, which reports only `fraction`.
 */
export interface SubmitProgress extends RunProgress {
  /** The phase of the current application. */
  readonly phase: 'map' | 'reduce';
  /** The part of the phase that is done, from 0 to 1. */
  readonly fraction: number;
  /** The id of the YARN application. Each job of a pipeline has its own. */
  readonly application: string;
}

const OPTION_NAMES = Object.keys({
  input: true,
  recursive: true,
  output: true,
  fetch: true,
  compress: true,
  reduces: true,
  splitBytes: true,
  parameters: true,
  files: true,
  env: true,
  strict: true,
  resourceManager: true,
  nameNode: true,
  via: true,
  queue: true,
  properties: true,
  shipNode: true,
  signal: true,
  onProgress: true,
  onNotice: true,
} satisfies Record<keyof SubmitOptions, true>);

/** Checks what the command line's flag parser would, since JavaScript callers can pass anything. */
export function validateOptions(job: unknown, options: SubmitOptions): void {
  if (typeof job !== 'string') {
    throw new LispingError('LISPING_E_NOT_A_JOB', 'submit() expects the path of a job file', {
      hint: 'A job object cannot be sent to a cluster. Pass the path of a file that exports it.',
    });
  }
  assertKnownOptions('submit', options, { code: 'LISPING_E_USAGE', names: OPTION_NAMES });
  if (!isText(options?.output)) {
    throw usageError(
      'The submit() option "output" must be the path of a directory in HDFS',
      "Pass a path, as in `{ output: 'out' }`.",
    );
  }
  validateSharedOptions('submit', options);
  const expect = (name: keyof SubmitOptions, what: string, test: (value: unknown) => boolean) => {
    if (options[name] === undefined || test(options[name])) return;
    throw usageError(`The submit() option "${name}" must be ${what}`, 'Correct it, or omit it.');
  };
  expect('input', 'a path or an array of paths', (value) => [value].flat().every(isText));
  for (const name of ['fetch', 'nameNode', 'queue'] as const) {
    expect(name, 'a non-empty string', isText);
  }
  for (const name of ['strict', 'shipNode'] as const) {
    expect(name, 'a boolean', (value) => typeof value === 'boolean');
  }
  for (const name of ['parameters', 'env', 'properties'] as const) {
    expect(name, 'an object whose values are strings', isRecordOfStrings);
  }
  expect('via', '"http" or "cli"', (value) => value === 'http' || value === 'cli');
  expect(
    'resourceManager',
    'http://HOST:PORT, or several in one string, separated by commas',
    (value) => isText(value) && parseServerUrls(value) !== undefined,
  );
}

function isText(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}
