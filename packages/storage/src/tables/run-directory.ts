// The directory within a table that holds the files of one run. Its name is unique, so runs never
// share a file.

export function runDirectoryName(runId: string): string {
  return `lisping-${runId}`;
}

export function isRunDirectory(name: string): boolean {
  return /^lisping-[\da-f-]{36}$/.test(name);
}
