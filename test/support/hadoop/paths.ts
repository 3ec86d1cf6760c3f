// The directories of the test cluster. Each user and checkout gets its own, so several clusters can
// run on one machine.
import { createHash } from 'node:crypto';
import { readFileSync, realpathSync } from 'node:fs';
import { homedir, tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The root of the repository. */
export const checkout: string = realpathSync(fileURLToPath(new URL('../../..', import.meta.url)));

/** The Maven project that lists the jars. */
export const pomFile: string = fileURLToPath(new URL('./pom.xml', import.meta.url));

/** The Maven project that lists the further jars of Hive's metastore. */
export const metastorePomFile: string = fileURLToPath(
  new URL('./metastore-pom.xml', import.meta.url),
);

/** The class that a secure cluster needs in place of Hadoop's. */
export const secureIoSource: string = fileURLToPath(
  new URL('./SecureIOUtils.java', import.meta.url),
);

/** The input format with which the local runner plans the same splits as YARN. */
export const inputFormatSource: string = fileURLToPath(
  new URL('./RequestedSplitsInputFormat.java', import.meta.url),
);

/** The library that keeps every process of the cluster on the loopback interface. */
export const bindLoopbackSource: string = fileURLToPath(
  new URL('./bind-loopback.c', import.meta.url),
);

/**
 * Holds the configuration, logs, data and state file. It is outside the checkout, whose path may
 * contain spaces or commas. Set LISPING_HADOOP_NAME to run more clusters from one checkout.
 */
export function stateDirectory(secure = false): string {
  const id = hashOf(checkout + (process.env['LISPING_HADOOP_NAME'] ?? ''));
  return join(tmpdir(), `lisping-hadoop-${userInfo().username}-${id}${secure ? '-secure' : ''}`);
}

/** The jar cache of a Hadoop version, shared by all checkouts with the same pom.xml. */
export function cacheDirectory(version: string): string {
  return jarDirectory(`hadoop-${version}`, pomFile);
}

/** The jar cache of Hive's metastore. */
export function metastoreCacheDirectory(): string {
  return jarDirectory('metastore', metastorePomFile);
}

function jarDirectory(name: string, pom: string): string {
  const cache = process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache');
  return join(cache, 'lisping', `${name}-${hashOf(readFileSync(pom, 'utf8'))}`);
}

/** The names of the classes that Hadoop's JVMs load. */
export const classListFile: string = fileURLToPath(new URL('./classes.txt', import.meta.url));

/** The class data archive of a jar cache. It is valid for only one build of the JDK. */
export function classArchiveFile(library: string, javaHome: string): string {
  const sources = [classListFile, join(javaHome, 'release')];
  return `${library}-${hashOf(sources.map((file) => readFileSync(file, 'utf8')).join())}.jsa`;
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 12);
}

const TEST_RUN = 'LISPING_TEST_RUN';

/** Gives this test run an id that its child processes inherit. */
export function markTestRun(): void {
  process.env[TEST_RUN] = String(process.pid);
}

/** Where the processes of a test run leave notes for its teardown. */
export function testRunDirectory(): string {
  return `${stateDirectory()}-tests-${process.env[TEST_RUN] ?? 'alone'}`;
}
