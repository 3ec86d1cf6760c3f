// Downloads Hadoop's jars with Maven, once, into a cache outside the checkout.
import { execFile } from 'node:child_process';
import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  realpathSync,
  renameSync,
  rmSync,
} from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { SYSTEM_PATH } from './kerberos.ts';
import { withLock } from './lock.ts';
import { DEFAULT_OPTIONS, type ClusterOptions } from './options.ts';
import { cacheDirectory, pomFile } from './paths.ts';

/** What a secure cluster needs, with the Debian packages. */
const SECURE_PROGRAMS = {
  krb5kdc: 'krb5-kdc',
  'kadmin.local': 'krb5-admin-server',
  kinit: 'krb5-user',
  curl: 'curl',
};

/**
 * Returns the directory with the jars of the daemons, the `hadoop` command and Streaming. The first
 * call on a machine downloads about 93 MB.
 *
 * @example
 * spawnSync('java', ['-cp', `${await hadoopLibrary()}/*`, 'org.apache.hadoop.util.VersionInfo']);
 */
export async function hadoopLibrary(version: string = DEFAULT_OPTIONS.version): Promise<string> {
  const library = cacheDirectory(version);
  if (existsSync(library)) return library;
  await withLock(`lisping-hadoop-library ${library}`, async () => {
    if (!existsSync(library)) await resolveInto(library, version);
  });
  return library;
}

/** Describes what this machine lacks to run Hadoop, or returns null if it has everything. */
export function missingPrerequisite(options: Partial<ClusterOptions> = {}): string | null {
  const { secure, version } = { ...DEFAULT_OPTIONS, ...options };
  if (process.platform !== 'linux') return 'the test cluster requires Linux';
  const missing: string[] = [];
  if (javaHome() === null) missing.push('java (a JDK, 17)');
  if (onPath('cc') === null) missing.push('cc (gcc and libc6-dev)');
  if (!existsSync(cacheDirectory(version)) && onPath('mvn') === null) missing.push('mvn (Maven)');
  for (const [program, debian] of Object.entries(secure ? SECURE_PROGRAMS : {})) {
    if (onPath(program, SYSTEM_PATH) === null) missing.push(`${program} (${debian})`);
  }
  return missing.length === 0 ? null : `not installed: ${missing.join(', ')}`;
}

/** Returns the JDK's directory, or null if there is none. */
export function javaHome(): string | null {
  const given = process.env['JAVA_HOME'];
  if (given !== undefined && existsSync(join(given, 'bin/java'))) return given;
  const java = onPath('java');
  return java === null ? null : dirname(dirname(realpathSync(java)));
}

type MavenError = Error & { readonly stdout?: string };

/** Downloads into a sibling directory and renames it, so that the cache is never partial. */
async function resolveInto(library: string, version: string): Promise<void> {
  const partial = `${library}.partial`;
  rmSync(partial, { recursive: true, force: true });
  mkdirSync(dirname(library), { recursive: true });
  const resolve = (streaming: string): Promise<unknown> =>
    promisify(execFile)('mvn', [
      '--batch-mode',
      '--quiet',
      '--file',
      pomFile,
      'dependency:copy-dependencies',
      `-Dhadoop.version=${version}`,
      `-Dstreaming.version=${streaming}`,
      // Not every version's HttpFS is a jar in Maven Central, and only the tests need it.
      ...(version === DEFAULT_OPTIONS.version ? ['-Pgateway'] : []),
      `-DoutputDirectory=${partial}`,
      '-DincludeScope=runtime',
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
      const why = error.stdout?.split('\n')[0] || error.message;
      throw new Error(`Maven could not resolve Hadoop ${version}: ${why}`, { cause: error });
    });
  // In 2.10 this hides the older ASM that Jersey needs, and WebHDFS answers 500.
  if (version.startsWith('2.')) rmSync(join(partial, 'asm-5.0.4.jar'), { force: true });
  renameSync(partial, library);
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
