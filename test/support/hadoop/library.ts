// Downloads the jars of Hadoop and of Hive's metastore with Maven, once, into a cache outside the
// checkout.
import { execFile } from 'node:child_process';
import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
} from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { describeJdk, findJdk } from './jdk.ts';
import { SYSTEM_PATH } from './kerberos.ts';
import { withLock } from './lock.ts';
import { DEFAULT_OPTIONS, type ClusterOptions } from './options.ts';
import { cacheDirectory, metastoreCacheDirectory, metastorePomFile, pomFile } from './paths.ts';

/** What a secure cluster needs, with the Debian packages. */
const SECURE_PROGRAMS = {
  krb5kdc: 'krb5-kdc',
  'kadmin.local': 'krb5-admin-server',
  kinit: 'krb5-user',
  curl: 'curl',
};

/**
 * Returns the directory with the jars of the daemons and the `hadoop` command. It is also Hadoop's
 * home. The first call on a machine downloads about 93 MB.
 *
 * @example
 * const classPath = `${await hadoopLibrary()}/*`;
 * spawnSync(`${javaHome()}/bin/java`, ['-cp', classPath, 'org.apache.hadoop.util.VersionInfo']);
 */
export function hadoopLibrary(version: string = DEFAULT_OPTIONS.version): Promise<string> {
  return fillOnce(cacheDirectory(version), (directory) => downloadHadoop(directory, version));
}

/** Returns the path of the Streaming jar. As in Bigtop's packages, it is off the class path. */
export function streamingJar(library: string): string {
  return join(library, 'tools/lib/hadoop-streaming.jar');
}

/**
 * Returns the directory with the jars that Hive's metastore needs beside Hadoop's. They have about
 * 29 MB.
 */
export function metastoreLibrary(): Promise<string> {
  return fillOnce(metastoreCacheDirectory(), (directory) =>
    copyDependencies(metastorePomFile, directory).catch((error: MavenError) => {
      throw unresolvedError("Hive's metastore", error);
    }),
  );
}

/** Describes what this machine lacks to run Hadoop, or returns null if it has everything. */
export function missingPrerequisite(
  options: Partial<ClusterOptions> & { readonly metastore?: boolean } = {},
): string | null {
  const { secure, version, metastore = false } = { ...DEFAULT_OPTIONS, ...options };
  if (process.platform !== 'linux') return 'the test cluster requires Linux';
  const missing: string[] = [];
  if (findJdk(version) === null) missing.push(describeJdk(version));
  if (onPath('cc') === null) missing.push('cc (gcc and libc6-dev)');
  const caches = [cacheDirectory(version), ...(metastore ? [metastoreCacheDirectory()] : [])];
  if (!caches.every(existsSync) && onPath('mvn') === null) missing.push('mvn (Maven)');
  for (const [program, debian] of Object.entries(secure ? SECURE_PROGRAMS : {})) {
    if (onPath(program, SYSTEM_PATH) === null) missing.push(`${program} (${debian})`);
  }
  return missing.length === 0 ? null : `not installed: ${missing.join(', ')}`;
}

type MavenError = Error & { readonly stdout?: string };

/** Downloads into a sibling directory and renames it, so that the cache is never partial. */
async function fillOnce(
  library: string,
  download: (directory: string) => Promise<void>,
): Promise<string> {
  if (existsSync(library)) return library;
  await withLock(`lisping-hadoop-library ${library}`, async () => {
    if (existsSync(library)) return;
    const partial = `${library}.partial`;
    rmSync(partial, { recursive: true, force: true });
    mkdirSync(dirname(library), { recursive: true });
    await download(partial);
    renameSync(partial, library);
  });
  return library;
}

async function copyDependencies(
  pom: string,
  directory: string,
  flags: readonly string[] = [],
): Promise<void> {
  await promisify(execFile)('mvn', [
    '--batch-mode',
    '--quiet',
    '--file',
    pom,
    'dependency:copy-dependencies',
    ...flags,
    `-DoutputDirectory=${directory}`,
    '-DincludeScope=runtime',
  ]);
}

function unresolvedError(what: string, error: MavenError): Error {
  const why = error.stdout?.split('\n')[0] || error.message;
  return new Error(`Maven could not resolve ${what}: ${why}`, { cause: error });
}

async function downloadHadoop(directory: string, version: string): Promise<void> {
  const resolve = (streaming: string): Promise<void> =>
    copyDependencies(pomFile, directory, [
      `-Dhadoop.version=${version}`,
      `-Dstreaming.version=${streaming}`,
      // Not every version's HttpFS is a jar in Maven Central, and only the tests need it.
      ...(version === DEFAULT_OPTIONS.version ? ['-Pgateway'] : []),
    ]);
  await resolve(version)
    .catch((error: MavenError) => {
      if (!error.stdout?.includes('hadoop-streaming')) throw error;
      process.stderr.write(
        `Maven has no hadoop-streaming ${version}: trying ${DEFAULT_OPTIONS.version}\n`,
      );
      return resolve(DEFAULT_OPTIONS.version);
    })
    .catch((error: MavenError) => {
      throw unresolvedError(`Hadoop ${version}`, error);
    });
  const streaming = readdirSync(directory).find((name) => name.startsWith('hadoop-streaming'));
  if (streaming === undefined) throw new Error(`Maven has put no Streaming jar in ${directory}`);
  mkdirSync(dirname(streamingJar(directory)), { recursive: true });
  renameSync(join(directory, streaming), streamingJar(directory));
  // In 2.10 this hides the older ASM that Jersey needs, and WebHDFS answers 500.
  if (version.startsWith('2.')) rmSync(join(directory, 'asm-5.0.4.jar'), { force: true });
}

function onPath(program: string, ...more: readonly string[]): string | null {
  const directories = [...(process.env['PATH'] ?? '').split(delimiter), ...more];
  return directories.map((each) => join(each, program)).find(isExecutable) ?? null;
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
