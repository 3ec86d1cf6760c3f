// Runs `lisping` in the repository's root and reads its output, for the examples and the tools.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';

/** The repository root. */
export const ROOT: string = fileURLToPath(new URL('../..', import.meta.url));

/** The variables for an `npm install`. See vitest.config.ts for the certificates. */
export const REGISTRY_ENV: Readonly<Record<string, string>> = {
  NODE_EXTRA_CA_CERTS: process.env['LISPING_REGISTRY_CA_CERTS'] ?? '',
  npm_config_prefer_offline: 'true',
  npm_config_audit: 'false',
};

/** The variables that hide any Hadoop of this machine from a command. */
export const NO_HADOOP: Readonly<Record<string, string>> = {
  HADOOP_CONF_DIR: '',
  HADOOP_HOME: '',
  LISPING_NAMENODE: '',
  PATH: '/nowhere',
};

/** A finished process's exit code and output. */
interface ProcessResult {
  readonly exit: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs `lisping` in the repository root. */
export function lisping(...args: string[]): ProcessResult {
  const bin = join(ROOT, 'packages/cli/bin/lisping.js');
  const { status, stdout, stderr } = spawnSync(process.execPath, [bin, ...args], {
    cwd: ROOT,
    encoding: 'utf8',
    maxBuffer: 256 * 1024 * 1024,
    env: { ...process.env, NO_COLOR: '1' },
  });
  return { exit: status, stdout, stderr };
}

/** Runs `lisping` with `--json` and returns the parsed object. Throws unless it exits with 0. */
export function lispingJson(...args: string[]): Record<string, unknown> {
  const { exit, stdout, stderr } = lisping(...args, '--json');
  if (exit !== 0)
    throw new Error(`lisping ${args.join(' ')} exited with ${exit}\n${stdout}${stderr}`);
  return JSON.parse(stdout) as Record<string, unknown>;
}

/** Creates a temporary directory that is removed after the current test. */
export function scratch(): string {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** Reads the parts of an output directory, by name. Throws if `_SUCCESS` is missing. */
export function partsIn(directory: string): Map<string, string> {
  const names = byBytes(readdirSync(directory));
  if (!names.includes('_SUCCESS')) throw new Error(`${directory} has no _SUCCESS`);
  return new Map(
    names
      .filter((name) => name.startsWith('part-'))
      .map((name) => [name, readFileSync(join(directory, name), 'utf8')]),
  );
}

/** Returns the lines of all parts in byte order, so that the result ignores partitioning. */
export function sortedLines(parts: ReadonlyMap<string, string>): string[] {
  const lines = [...parts.values()].flatMap((text) => text.split('\n').slice(0, -1));
  return byBytes(lines);
}

/** Sorts strings by their UTF-8 bytes. */
export function byBytes(texts: Iterable<string>): string[] {
  return [...texts].sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
}
