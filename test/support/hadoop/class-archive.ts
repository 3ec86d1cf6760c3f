// Builds a class data archive of Hadoop's jars. A small job starts several JVMs, and each spends
// most of its time loading and verifying the same classes. With the archive, a JVM maps them from
// one file, ready for use.
//
// `hadoop/classes.txt` lists the classes to archive. A class that it lacks is loaded as usual, so
// an outdated list only costs time. CONTRIBUTING.md says how to record a new one.
import { execFile } from 'node:child_process';
import { existsSync, renameSync } from 'node:fs';
import { promisify } from 'node:util';
import { withLock } from './lock.ts';
import { classArchiveFile, classListFile } from './paths.ts';

/**
 * Returns the path of the archive for these jars and this JDK. The first call on a machine builds
 * it.
 */
export async function classArchive(library: string, javaHome: string): Promise<string> {
  const archive = classArchiveFile(library, javaHome);
  await withLock(`lisping-hadoop-classes ${library}`, async () => {
    if (existsSync(archive)) return;
    const partial = `${archive}.partial`;
    await promisify(execFile)(`${javaHome}/bin/java`, [
      '-Xshare:dump',
      '-Xlog:disable',
      `-XX:SharedClassListFile=${classListFile}`,
      `-XX:SharedArchiveFile=${partial}`,
      '-cp',
      `${library}/*`,
    ]);
    renameSync(partial, archive);
  });
  return archive;
}
