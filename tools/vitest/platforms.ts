// Decides which tests this machine can run, and reports what it leaves out. A test names what it
// needs with a tag, as in `test('reports a full disk', { tags: 'needs-dev-full' }, ...)`.
import { existsSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import type { TestTagDefinition } from 'vitest/config';
import type { Reporter } from 'vitest/node';
import { findChromium } from '../../test/support/find-chromium.ts';

interface Requirement {
  readonly isMet: boolean;
  /** Completes the sentence "Skipped the tests that need ...". */
  readonly description: string;
}

export const IS_WINDOWS: boolean = process.platform === 'win32';

/**
 * The folders of `core` whose tests run on Windows. They need no shell, signals, file modes or
 * symbolic links.
 */
export const PORTABLE_FOLDERS: readonly string[] = ['records', 'dataset', 'protocol'];

function linux(feature: string): Requirement {
  return { isMet: process.platform === 'linux', description: `Linux, for ${feature}` };
}

function isOnPath(command: string): boolean {
  const directories = (process.env['PATH'] ?? '').split(delimiter);
  return directories.some((directory) => existsSync(join(directory, command)));
}

/** Mounting needs the capability CAP_SYS_ADMIN, which root lacks in most containers. */
function canMount(): boolean {
  const CAP_SYS_ADMIN = 1n << 21n;
  if (process.platform !== 'linux') return false;
  const [, mask = '0'] = /^CapEff:\s*(\w+)/m.exec(readFileSync('/proc/self/status', 'utf8')) ?? [];
  return (BigInt(`0x${mask}`) & CAP_SYS_ADMIN) !== 0n;
}

const REQUIREMENTS: Readonly<Record<string, Requirement>> = {
  'needs-abstract-sockets': linux('abstract sockets'),
  'needs-byte-names': linux('file names that are not UTF-8'),
  'needs-dev-full': linux('/dev/full'),
  'needs-liveness-sockets': linux('the sockets that show whether the owner of a lock is alive'),
  'needs-loopback-range': linux('a second loopback address'),
  'needs-proc': linux('/proc'),
  'needs-setgid': linux('directories that inherit the setgid bit'),
  'needs-util-linux': linux("util-linux's `script`"),
  'needs-root': { isMet: process.geteuid?.() === 0, description: 'root' },
  'needs-mount': { isMet: canMount(), description: 'the right to mount a file system' },
  'needs-temporal': { isMet: 'Temporal' in globalThis, description: 'a Node with Temporal' },
  'needs-chromium': {
    isMet: findChromium() !== undefined,
    description: 'Chromium, on the PATH or in CHROMIUM',
  },
  'needs-seaweedfs': { isMet: isOnPath('weed'), description: "SeaweedFS's `weed` on the PATH" },
  'needs-lake-peers': {
    isMet: process.env['LISPING_LAKE_PYTHON'] !== undefined,
    description: 'a Python with deltalake and PyIceberg, in LISPING_LAKE_PYTHON',
  },
};

/**
 * One tag for each requirement. None has `skip: false`, which would override another tag of the
 * same test.
 */
export const platformTags: TestTagDefinition[] = Object.entries(REQUIREMENTS).map(
  ([name, { isMet, description }]) =>
    isMet ? { name, description } : { name, description, skip: true },
);

export const platformReporter: Reporter = {
  onTestRunEnd(modules) {
    if (IS_WINDOWS) {
      process.stderr.write(
        `Windows runs only the tests of these folders of core: ${PORTABLE_FOLDERS.join(', ')}. Use WSL for the others, and \`npm run smoke\` for the commands.\n`,
      );
    }
    const skipped = modules.flatMap(({ children }) => [...children.allTests('skipped')]);
    for (const [name, { isMet, description }] of Object.entries(REQUIREMENTS)) {
      if (!isMet && skipped.some(({ tags }) => tags.includes(name)))
        process.stderr.write(`Skipped the tests that need ${description}.\n`);
    }
  },
};
