// Runs `lisping submit` on a terminal, which script(1) provides.
import { spawn, type ChildProcess } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { hadoopCluster } from '../../support/hadoop/index.ts';
import { poll, createFixture, type Fixture } from './failures/fixture.ts';
import { jobFile } from '../../support/jobs.ts';
import { BIN, createSandbox } from '../../support/lisping.ts';

export const CTRL_C = '\u0003';
export const ENTER = '\r';
/** A job that waits for as long as `file` exists. */
const heldBy = (file: string): string =>
  jobFile(
    `map(line, emit) {
      while (existsSync(${JSON.stringify(file)})) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
      emit(line, 1);
    },`,
    `import { existsSync } from 'node:fs';`,
  );

/** Submits a job whose task runs until `body` calls `release`. */
export async function withTerminal(
  name: string,
  body: (fixture: Fixture, terminal: Terminal, release: () => void) => Promise<void>,
): Promise<void> {
  const cluster = await hadoopCluster();
  const fixture = await createFixture(cluster, `lisping-${process.pid}-${name}`);
  const sandbox = createSandbox({ hold: '' });
  writeFileSync(sandbox.file('slow.ts'), heldBy(sandbox.file('hold')));
  const words = ['submit', 'slow.ts', '--input', fixture.input, '--output', fixture.output];
  const site = ['--via', 'http', '--resource-manager', cluster.resourceManager];
  // The task looks for `hold`, which the client had, and which `release` removes.
  const allow = '--allow=LISPING_W_UNBUNDLED.lost-file';
  const command = [process.execPath, BIN, ...words, ...site, allow].join(' ');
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
