// The files of one map attempt. The task reads them in order, so only one is open at a time.
import { assert, type ByteRange } from '@lisping/core';
import type { TaskInput } from './job-files.ts';

export class MapInputFiles {
  readonly #open: (file: number) => Promise<TaskInput>;
  #current: { readonly file: number; readonly input: Promise<TaskInput> } | null = null;
  #isClosed = false;

  /** `open` takes the position of a file in the task's split. */
  constructor(open: (file: number) => Promise<TaskInput>) {
    this.#open = open;
  }

  /** Opens a file, having verified and closed the previous one. */
  select(file: number): Promise<TaskInput> {
    assert(!this.#isClosed, 'the attempt is running');
    const previous = this.#current;
    if (previous?.file === file) return previous.input;
    const input = finish(previous?.input).then(() => this.#open(file));
    this.#current = { file, input };
    return input;
  }

  async *read(file: number, range: ByteRange): AsyncGenerator<Uint8Array> {
    // A process that has been killed may have left a request behind.
    if (!this.#isClosed) yield* (await this.select(file)).read(range);
  }

  /** Call after the last read. Throws `LISPING_E_INPUT_CHANGED` if the last file has changed. */
  async verify(): Promise<void> {
    await (await this.#current?.input)?.verify?.();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    // The caller of `select` has received the error of a file that did not open.
    const input = await this.#current?.input.catch(() => undefined);
    await input?.close?.();
  }
}

async function finish(opening: Promise<TaskInput> | undefined): Promise<void> {
  const input = await opening;
  try {
    await input?.verify?.();
  } finally {
    await input?.close?.();
  }
}
