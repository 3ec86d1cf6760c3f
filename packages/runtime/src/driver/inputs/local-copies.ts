// Local copies of remote input files and side files.
import { join } from 'node:path';
import { isUrl, sideFileSuffix } from '@lisping/core';
import { createFileWriter, localFile, type FileRef, type FileSystems } from '@lisping/storage/io';
import type { ResolvedInputs } from './inputs.ts';

/**
 * Copies remote files to a local directory, for a job that opens the files itself, or a thread that
 * cannot read them synchronously. The job sees the original paths, and each copy keeps its suffix.
 */
export class LocalCopies {
  readonly #fileSystems: FileSystems;
  readonly #directory: () => string;
  readonly #signal: AbortSignal | undefined;
  readonly #copies = new Map<string, FileRef>();

  /** `directory` is called only if something must be copied. */
  constructor(fileSystems: FileSystems, directory: () => string, signal?: AbortSignal) {
    this.#fileSystems = fileSystems;
    this.#directory = directory;
    this.#signal = signal;
  }

  /** Returns the side files, with each remote file replaced by a local copy. */
  async ofSideFiles(files: Readonly<Record<string, FileRef>>): Promise<Record<string, FileRef>> {
    const local: Record<string, FileRef> = {};
    for (const [name, file] of Object.entries(files))
      local[name] = isUrl(file.location) ? await this.copy(file) : file;
    return local;
  }

  /** Returns the inputs, with a local copy of each file that this thread cannot open. */
  ofInputs(inputs: ResolvedInputs): Promise<ResolvedInputs> {
    return this.#copyInputs(inputs, (file) => !this.#fileSystems.canOpen(file));
  }

  /**
   * Returns the inputs, with a copy on disk of each in-memory file, since other threads cannot read
   * such files.
   */
  ofInputsInMemory(inputs: ResolvedInputs): Promise<ResolvedInputs> {
    return this.#copyInputs(inputs, (file) => this.#fileSystems.memory.holds(file));
  }

  async #copyInputs(
    inputs: ResolvedInputs,
    needsCopy: (file: FileRef) => boolean,
  ): Promise<ResolvedInputs> {
    const files = new Map<string, FileRef[]>();
    for (const [name, list] of inputs.files) {
      const local: FileRef[] = [];
      for (const file of list) local.push(needsCopy(file) ? await this.copy(file) : file);
      files.set(name, local);
    }
    return { ...inputs, files };
  }

  /** Returns a local copy of one file. */
  async copy(file: FileRef): Promise<FileRef> {
    const known = this.#copies.get(file.location);
    if (known !== undefined) return known;
    const fileSystems = this.#fileSystems;
    const signal = this.#signal;
    const location = join(
      this.#directory(),
      `copy-${this.#copies.size}${sideFileSuffix(file.path)}`,
    );
    // Unlike `fileSystems.create`, the writer does not sync the file, which is only temporary.
    const writer = createFileWriter(location, location);
    try {
      for await (const chunk of fileSystems.read(file, { start: 0, length: file.size })) {
        signal?.throwIfAborted();
        writer.write(chunk);
      }
      writer.finish();
    } finally {
      writer.close();
    }
    this.#copies.set(file.location, { ...file, ...localFile(location, file.path) });
    return this.#copies.get(file.location)!;
  }
}
