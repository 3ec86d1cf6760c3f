// Finds the Hadoop Streaming jar, which most installations keep off the class path.
//
// The `hadoop` command uploads the jar, so for that route the client searches its own disk. Over
// HTTP, the client cannot see the nodes' disks. It adds every usual location to the tasks' class
// path instead, and Java ignores those that do not exist.
import { readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { compareStrings, errorCode, LispingError } from '@lisping/core';
import type { ShippedFile } from './streaming-job.ts';

const JAR_NAME = 'hadoop-streaming.jar';

/** The usual locations, relative to Hadoop's home. `*` covers a name that includes the version. */
const LOCATIONS = [
  'share/hadoop/tools/lib/*', // Apache's archive
  'tools/lib/*', // Bigtop 3
  JAR_NAME, // EMR and Dataproc
  `../hadoop-mapreduce/${JAR_NAME}`, // Cloudera, HDP, and older releases of the packages above
];

/** By default, YARN gives containers only the second of these variables. */
const HOMES = ['$HADOOP_MAPRED_HOME', '$HADOOP_COMMON_HOME'];

/** How the tasks of a job that is submitted over HTTP get the jar. */
export interface JarForTasks {
  /** The entries to add to their class path. */
  readonly classPath: readonly string[];
  /** The files to place in their working directory. */
  readonly files: readonly ShippedFile[];
}

/**
 * Returns how tasks get the jar. If HADOOP_STREAMING_JAR names a file on this machine, the job
 * uploads that file. Any other absolute path, which may start with a variable, is one on the nodes.
 *
 * @throws LISPING_E_CONFIG if the path is on this machine, but cannot be read.
 */
export function findJarForTasks({
  HADOOP_STREAMING_JAR: given = '',
}: NodeJS.ProcessEnv): JarForTasks {
  const usual = HOMES.flatMap((home) => LOCATIONS.map((location) => `${home}/${location}`));
  if (given === '') return { classPath: usual, files: [] };
  try {
    return {
      classPath: [`$PWD/${JAR_NAME}`],
      files: [{ name: JAR_NAME, bytes: readFileSync(given) }],
    };
  } catch (cause) {
    if (errorCode(cause) === 'ENOENT' && /^[/$]/.test(given))
      return { classPath: [given, ...usual], files: [] };
    const message = `Cannot read ${given} (HADOOP_STREAMING_JAR): ${errorCode(cause)}`;
    throw new LispingError('LISPING_E_CONFIG', message, {
      hint: 'The path must name the jar itself, and you need permission to read it.',
      cause,
    });
  }
}

/**
 * Returns the path of the jar on this machine, given the output of `hadoop classpath`.
 *
 * @throws LISPING_E_CONFIG if the jar is neither on that class path nor in a usual location.
 */
export function findLocalJar(classPath: string): string {
  const entries = classPath
    .trim()
    .split(':')
    .map((entry) => entry.replace(/\/\*?$/, ''));
  // Packages put Hadoop's home itself on the class path, and Apache's archive its subdirectories.
  const homes = entries.map((entry) => entry.replace(/\/share\/hadoop\/.*/, ''));
  const usual = homes.flatMap((home) => LOCATIONS.map((each) => posix.dirname(`${home}/${each}`)));
  for (const directory of new Set([...entries, ...usual])) {
    const name = namesIn(directory).find(isStreamingJar);
    if (name !== undefined) return `${directory}/${name}`;
  }
  throw new LispingError('LISPING_E_CONFIG', 'Cannot find the Hadoop Streaming jar', {
    hint: 'Set HADOOP_STREAMING_JAR to its path on this machine.',
  });
}

function isStreamingJar(name: string): boolean {
  return /^hadoop-streaming[-.\w]*(?<!-sources|-tests)\.jar$/.test(name);
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory).sort(compareStrings);
  } catch {
    return [];
  }
}
