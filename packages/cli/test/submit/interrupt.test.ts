// Ctrl-C during `lisping submit` asks whether to kill the job. script(1) provides the
// pseudo-terminal.
import { spawn, type ChildProcess } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import {
  hadoopCluster,
  skipReason,
  STARTING_MS,
  type HadoopCluster,
} from '@lisping/test-support/hadoop';
import {
  poll,
  createFixture,
  applicationState,
  waitForState,
  type Fixture,
} from '../support/failures/fixture.ts';
import { jobFile } from '../support/jobs.ts';
import { BIN, createSandbox } from '../support/lisping.ts';

const JOB_TIMEOUT_MS = 240_000;
const CTRL_C = '\u0003';
const ENTER = '\r';
/** A job that waits for as long as `file` exists. */
const heldBy = (file: string): string =>
  jobFile(
    `map(line, emit) {
      while (existsSync(${JSON.stringify(file)})) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
      emit(line, 1);
    },`,
    `import { existsSync } from 'node:fs';`,
  );
// Each job takes about 30 seconds, so these run only in CI or on request.
const isEnabled = process.env['CI'] === 'true' || process.env['LISPING_FAILURES'] !== undefined;

describe.skipIf(!isEnabled || skipReason() !== null)('Ctrl-C on a terminal', () => {
  let cluster: HadoopCluster;

  beforeAll(async () => {
    cluster = await hadoopCluster();
  }, STARTING_MS);

  test('answering no leaves the job running', { timeout: JOB_TIMEOUT_MS }, async () => {
    await withTerminal('no', async (fixture, terminal, release) => {
      const application = await terminal.waitFor(/YARN accepted (application_\w+)/);
      terminal.type(CTRL_C);
      await terminal.waitFor(/(Kill application_\w+\? \[Y\/n\])/);
      terminal.type(`n${ENTER}`);
      expect(await terminal.result).toBe(130);
      expect(terminal.text()).toContain(`Interrupted and left ${application} running`);
      release();
      await waitForState(fixture, application, 'FINISHED');
      const names = (await fixture.hdfs.list(fixture.output)).map(({ path }) => path);
      expect(names).toContain(`${fixture.output}/_SUCCESS`);
    });
  });

  test('pressing Enter kills the job', { timeout: JOB_TIMEOUT_MS }, async () => {
    await withTerminal('yes', async (fixture, terminal) => {
      const application = await terminal.waitFor(/YARN accepted (application_\w+)/);
      terminal.type(CTRL_C);
      await terminal.waitFor(/(Kill application_\w+\? \[Y\/n\])/);
      terminal.type(ENTER);
      expect(await terminal.result).toBe(130);
      expect(terminal.text()).toContain(`Interrupted and killed ${application}`);
      expect(await applicationState(fixture, application)).toMatchObject({ finalStatus: 'KILLED' });
    });
  });

  test('closing the terminal leaves the job running', { timeout: JOB_TIMEOUT_MS }, async () => {
    await withTerminal('gone', async (fixture, terminal, release) => {
      const application = await terminal.waitFor(/YARN accepted (application_\w+)/);
      terminal.hangUp();
      release();
      await waitForState(fixture, application, 'FINISHED');
      expect(await applicationState(fixture, application)).toMatchObject({
        finalStatus: 'SUCCEEDED',
      });
    });
  });

  async function withTerminal(
    name: string,
    body: (fixture: Fixture, terminal: Terminal, release: () => void) => Promise<void>,
  ): Promise<void> {
    const fixture = await createFixture(cluster, `lisping-${process.pid}-${name}`);
    const sandbox = createSandbox({ hold: '' });
    writeFileSync(sandbox.file('slow.ts'), heldBy(sandbox.file('hold')));
    const words = ['submit', 'slow.ts', '--input', fixture.input, '--output', fixture.output];
    const site = ['--via', 'http', '--resource-manager', cluster.resourceManager];
    const command = [process.execPath, BIN, ...words, ...site].join(' ');
    const child = spawn('script', ['--quiet', '--flush', '--return', '-c', command, '/dev/null'], {
      cwd: sandbox.path,
      env: { ...process.env, HADOOP_USER_NAME: fixture.user, NO_COLOR: '1', TERM: 'dumb' },
    });
    try {
      await body(fixture, terminalOf(child), () => rmSync(sandbox.file('hold')));
    } finally {
      child.kill();
      await fixture.cleanup();
      sandbox.remove();
    }
  }
});

interface Terminal {
  type(keys: string): void;
  /** Closes the terminal, which sends SIGHUP to the command. */
  hangUp(): void;
  /** Waits for the pattern to appear, and returns its first capture group. */
  waitFor(pattern: RegExp): Promise<string>;
  /** Returns the output so far, with whitespace collapsed. */
  text(): string;
  /** The exit code. */
  readonly result: Promise<number | null>;
}

function terminalOf(child: ChildProcess): Terminal {
  let text = '';
  child.stdout?.on('data', (chunk: Buffer) => void (text += chunk.toString()));
  const shown = (): string => text.replaceAll(/\s+/g, ' ');
  return {
    type: (keys) => void child.stdin?.write(keys),
    hangUp: () => void child.kill('SIGKILL'),
    waitFor: (pattern) => poll(() => pattern.exec(shown())?.[1]),
    text: shown,
    result: new Promise((resolve) => child.once('close', resolve)),
  };
}
