// A submission over HTTP gets what Hadoop's own client gets: its queue's default priority, and a
// second application master that keeps the finished tasks (MRAppMaster.java).
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { JOB_TIMEOUT_MS, poll, waitForApplication } from '../support/failures/fixture.ts';
import { findMasterPid } from '../support/failures/processes.ts';
import { jobFile } from '../../support/jobs.ts';
import { useSandbox } from '../../support/lisping.ts';
import { useSubmitter } from '../support/submitter.ts';

const sandbox = useSandbox({ hold: '' });
const { fixture, environmentOf } = useSubmitter('master');

/** Logs each call of `map` in `mapped`, creates `reducing`, and waits while `hold` exists. */
function heldJob(): string {
  const path = (name: string): string => JSON.stringify(sandbox.file(name));
  return jobFile(
    `map(line, emit) {
      appendFileSync(${path('mapped')}, line + '\\n');
      for (const word of line.split(' ')) emit(word, 1);
    },
    reduce(word, counts, emit) {
      appendFileSync(${path('reducing')}, '');
      while (existsSync(${path('hold')})) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
      emit(word, sum(counts));
    },`,
    `import { appendFileSync, existsSync } from 'node:fs';`,
  );
}

test(
  "a job has its queue's priority, and keeps its finished tasks if its master is killed",
  { timeout: JOB_TIMEOUT_MS },
  async () => {
    const { cluster, input, output } = fixture();
    writeFileSync(sandbox.file('held.ts'), heldJob());
    const paths = [`--input=${input}`, `--output=${output}`, '--fetch=out'];
    const site = ['--via=http', `--resource-manager=${cluster.resourceManager}`, '--local-bytes=0'];
    const words = ['submit', 'held.ts', ...paths, ...site, '--reduces=1', '--json'];
    // The reducer looks for `hold`, which the client had, and which this test then removes.
    const allow = '--allow=LISPING_W_UNBUNDLED.lost-file';
    const submitted = sandbox.lispingWithEnv(environmentOf('http'), ...words, allow);
    // `reduce` is called only after the map task has finished.
    const early = await Promise.race([
      submitted,
      poll(() => (existsSync(sandbox.file('reducing')) ? null : undefined)),
    ]);
    expect(early, 'the command has ended before its reducer started').toBeNull();
    const application = await waitForApplication(fixture());
    const mapped = readFileSync(sandbox.file('mapped'), 'utf8');
    try {
      process.kill(await poll(() => findMasterPid(application)), 'SIGKILL');
    } finally {
      rmSync(sandbox.file('hold'));
    }

    const result = await submitted;
    expect(result, result.stdout).toMatchObject({ code: 0 });
    expect(sandbox.readDirectory('out')).toMatchObject({ 'part-00000': 'one\t2\ntwo\t1\n' });
    const ask = async (path: string): Promise<unknown> =>
      (await fetch(`${cluster.resourceManager}/ws/v1/cluster/apps/${application}${path}`)).json();
    expect(await ask('/appattempts')).toMatchObject({ appAttempts: { appAttempt: [{}, {}] } });
    expect(readFileSync(sandbox.file('mapped'), 'utf8')).toBe(mapped);
    expect(await ask('')).toMatchObject({ app: { priority: 3 } });
  },
);
