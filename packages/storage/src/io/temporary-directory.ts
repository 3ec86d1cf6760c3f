// Recognizes the directories that Lisping creates in the system's temporary directory. Several
// threads write to them and know only a path, so the name carries the mark. A user's own output
// below /tmp has no such name.

/**
 * The tags of those directories. Each is named `lisping-TAG-NAMESPACE-PID-…`, with or without a
 * leading dot.
 */
export const TEMPORARY_TAGS = { job: 'job', run: 'run' } as const;

const TAG = Object.values(TEMPORARY_TAGS).join('|');
const OWN_DIRECTORY = new RegExp(String.raw`[/\\]\.?lisping-(${TAG})-[0-9a-f]+-${process.pid}-`);

/**
 * Returns whether `path` is one of this process's directories in the temporary directory, or lies
 * below one.
 */
export function isTemporaryPath(path: string): boolean {
  return OWN_DIRECTORY.test(path);
}
