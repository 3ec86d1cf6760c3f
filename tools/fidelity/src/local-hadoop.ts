// Drives Hadoop's LocalJobRunner, which runs the real map, sort and reduce code in a single JVM.
import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { hadoopLibrary, javaHome, streamingJar } from '@lisping/test-support/hadoop';
import { writeSettings } from './local-settings.ts';

/** The exit code and counters of a job. */
interface HadoopResult {
  readonly code: number;
  readonly counters: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

/** A running JVM that accepts jobs. */
export interface LocalHadoop {
  /** The working directory of the children. */
  readonly directory: string;
  /** Runs a job with these Hadoop Streaming arguments. Jobs run one at a time. */
  run(args: readonly string[]): Promise<HadoopResult>;
  /** The end of the log. */
  log(): string;
  stop(): Promise<void>;
}

const TOOL = fileURLToPath(new URL('..', import.meta.url));
const LOG_MAX = 20_000;
/** By default, Java starts each child through a helper program, which is slower. */
const QUICK_START = '-Djdk.lang.Process.launchMechanism=VFORK';

/** Starts a JVM that keeps all its files in `scratch`. */
export async function startLocalHadoop(scratch: string): Promise<LocalHadoop> {
  const library = await hadoopLibrary();
  const classPath = [writeSettings(scratch), TOOL, `${library}/*`, streamingJar(library)].join(
    delimiter,
  );
  const directory = join(scratch, 'work');
  mkdirSync(directory, { recursive: true });
  const flags = ['-Xms256m', '-Xmx384m', '-XX:+UseSerialGC', QUICK_START];
  const logFile = join(scratch, 'log');
  const logFd = openSync(logFile, 'a');
  const runner = join(TOOL, 'Runner.java');
  const java = spawn(`${javaHome()}/bin/java`, [...flags, '-cp', classPath, runner], {
    cwd: directory,
    env: { ...process.env, LC_ALL: 'C.UTF-8' },
    stdio: ['pipe', 'pipe', logFd], // a pipe could fill up while this process is busy with a task
  });
  closeSync(logFd);
  const { stdin, stdout } = java;
  if (stdin === null || stdout === null) throw new Error('The JVM was started without pipes');
  const log = (): string => readFileSync(logFile, 'utf8').slice(-LOG_MAX);
  const waiting: { resolve: (answer: HadoopResult) => void; reject: (error: Error) => void }[] = [];
  createInterface({ input: stdout }).on('line', (line) => {
    waiting.shift()?.resolve(JSON.parse(line) as HadoopResult); // printed by Runner.java
  });
  const ended = new Promise<void>((resolve) => java.once('close', () => resolve()));
  let isOver = false;
  const gone = (): Error => new Error(`The JVM exited:\n${log()}`);
  stdin.on('error', () => undefined); // `close` follows
  void ended.then(() => {
    isOver = true;
    for (const { reject } of waiting) reject(gone());
  });
  const run = (args: readonly string[]): Promise<HadoopResult> =>
    new Promise((resolve, reject) => {
      if (isOver) return reject(gone());
      waiting.push({ resolve, reject });
      stdin.write(`${JSON.stringify(args)}\n`);
    });
  await run(['-info']); // warm up, so that the first case does not wait for compilation
  return {
    directory,
    run,
    log,
    async stop() {
      stdin.end();
      await ended;
    },
  };
}

/** Formats properties as Hadoop's `-D` options. */
export function propertyFlags(properties: Readonly<Record<string, string>>): string[] {
  return Object.entries(properties).flatMap(([name, value]) => ['-D', `${name}=${value}`]);
}
