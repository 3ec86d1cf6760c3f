// Runs the `lisping` command against a test cluster, in a scratch directory that is removed at
// exit.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { HadoopCluster } from '@lisping/test-support/hadoop';

const BIN = fileURLToPath(new URL('../../../packages/cli/bin/lisping.js', import.meta.url));
const JOB_WITHIN_MS = 600_000;

/** The fields of the `--json` output that are used here. */
export interface Printed {
  readonly counters?: object;
  readonly warnings?: readonly object[];
  readonly parts?: readonly object[];
  readonly passes?: readonly object[];
  readonly applications?: readonly string[];
  readonly error?: { code: string; where?: { line: number }; record?: { text: string } };
}

export const scratch: string = mkdtempSync(join(tmpdir(), 'lisping-clusters-'));
process.once('exit', () => rmSync(scratch, { recursive: true, force: true }));

interface Client extends HadoopCluster {
  /** Further environment variables. */
  readonly variables?: Readonly<Record<string, string>>;
  /** Kills the command with SIGKILL. */
  readonly signal?: AbortSignal;
}

/** Runs a command as the cluster's user, with the cluster's configuration directory. */
export function lisping(
  { env, user, conf, variables, signal }: Client,
  ...args: string[]
): Promise<Printed> {
  const options = {
    cwd: scratch,
    env: {
      ...process.env,
      ...(env ?? { HADOOP_USER_NAME: user }),
      HADOOP_CONF_DIR: conf,
      ...variables,
    },
    timeout: JOB_WITHIN_MS,
  };
  return new Promise<string>((resolve, reject) => {
    const child = execFile(process.execPath, [BIN, ...args, '--json'], options, (error, stdout) =>
      stdout === '' && error !== null ? reject(error) : resolve(stdout),
    );
    signal?.addEventListener('abort', () => child.kill('SIGKILL'));
  }).then((stdout) => JSON.parse(stdout) as Printed); // the documented --json output
}

/** Writes the same file here and in the home directory in HDFS. */
export async function writeInput(
  cluster: HadoopCluster,
  name: string,
  text: string,
): Promise<void> {
  writeFileSync(join(scratch, name), text);
  assert.equal((await lisping(cluster, 'hdfs', 'put', name, name)).error, undefined);
}
