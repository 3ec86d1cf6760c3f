// Runs Streaming tasks in about a millisecond each. Hadoop starts a small shell script instead of
// Node. The task then runs in this process, on the shell's standard streams, which it opens through
// /proc.
import { execFileSync } from 'node:child_process';
import { closeSync, constants, openSync, readFileSync, writeSync } from 'node:fs';
import { Socket } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { runDelegatedTask, type DelegatedTask } from '@lisping/hadoop-bridge';
import { localFileSystem, splitFiles } from '@lisping/storage/io';

const SHELL = fileURLToPath(new URL('../stub-child.sh', import.meta.url));
const { O_NONBLOCK, O_RDONLY, O_RDWR, O_WRONLY } = constants;

/** What all tasks of a job share. */
type TaskJob = Pick<DelegatedTask, 'job' | 'settings'>;

/** Runs, one at a time, the tasks of stub children that start in one directory. */
export class StubChildren {
  readonly #requests: Socket;
  readonly #responses: number;
  #job: TaskJob | null = null;

  constructor(directory: string) {
    const [requests, answer] = [join(directory, 'requests'), join(directory, 'responses')];
    execFileSync('mkfifo', [requests, answer]);
    // A FIFO opened for both reading and writing never blocks on open and never reaches end of
    // file.
    this.#requests = new Socket({ fd: openSync(requests, O_RDWR | O_NONBLOCK), writable: false });
    this.#responses = openSync(answer, O_RDWR);
    createInterface({ input: this.#requests }).on('line', (line) => {
      writeSync(this.#responses, `${this.#work(line)}\n`);
    });
  }

  /** The command line of a child. */
  command(kind: DelegatedTask['kind']): string {
    return `/bin/sh '${SHELL}' ${kind}`;
  }

  /** Sets the job that subsequent children run. */
  setJob(job: TaskJob): void {
    this.#job = job;
  }

  close(): void {
    this.#requests.destroy();
    closeSync(this.#responses);
  }

  /** Runs the task of one request and returns its exit code. */
  #work(line: string): number {
    const [pid, kind] = line.split(' ');
    const opened: number[] = [];
    const stream = (fd: number, flags: number): number => {
      opened.push(openSync(`/proc/${pid}/fd/${fd}`, flags));
      return opened.at(-1)!;
    };
    const streams = [stream(3, O_RDONLY), stream(4, O_WRONLY), stream(2, O_WRONLY)] as const;
    try {
      if (this.#job === null) throw new Error('A stub child started before its job was set');
      const env = environmentIn(readFileSync(`/proc/${pid}/environ`, 'utf8'));
      runDelegatedTask({
        ...this.#job,
        kind: kind === 'map' ? 'map' : 'reduce',
        env,
        streams,
        read: (request) => splitFiles({ ...request, open: localFileSystem.open }),
      });
      return 0;
    } catch (error) {
      writeSync(streams[2], `${error instanceof Error ? error.stack : String(error)}\n`);
      return 1;
    } finally {
      for (const fd of opened) closeSync(fd);
    }
  }
}

function environmentIn(text: string): Record<string, string> {
  return Object.fromEntries(
    text.split('\0').map((entry) => {
      const at = entry.indexOf('=');
      return [entry.slice(0, at), entry.slice(at + 1)];
    }),
  );
}
