// A global setup of vitest, which keeps any test from running a stale build.
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { TestProject } from 'vitest/node';

const BUILD = fileURLToPath(new URL('../build/main.ts', import.meta.url));

export function setup(project: TestProject): void {
  build();
  project.onTestsRerun(build);
}

/** Does nothing if no source has changed. */
function build(): void {
  execFileSync(process.execPath, [BUILD], { stdio: 'inherit' });
}
