// Resolves the inputs of a run (local paths, URLs and stdin), and detects local files that change.
import { appendFileSync, fstatSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { addAbortSignal } from 'node:stream';
import {
  assert,
  checkSideFileName,
  compareStrings,
  isUrl,
  LispingError,
  sideFileError,
  sideFileSuffix,
  splitPathList,
  type InputFile,
  type WalkOptions,
} from '@lisping/core';
import { type ResolvedFile } from '../input/input-port.ts';
import { localFiles, withReadErrors } from '../input/local-files.ts';
import { inputChangedError } from '../input/read-split.ts';
import type { RemoteFiles, RemoteInput, RemoteLocation } from '../input/remote-input.ts';
import { localSideFile } from '../input/side-files.ts';
import type { OutputPlan } from '../output/output-plan.ts';
import { withWriteErrors } from '../output/write-errors.ts';

/** The path that stands for stdin as an input, and for stdout as the output. */
export const STANDARD_STREAM = '-';

export class RunInputs implements RemoteFiles {
  readonly #connect: (() => Promise<RemoteInput>) | undefined;
  readonly #signal: AbortSignal;
  #remote: RemoteInput | undefined;
  readonly #remoteFiles: InputFile[] = [];
  /** The version of each local file when it was resolved. */
  readonly #versions = new Map<ResolvedFile, string>();

  /** Without `connect`, a URL is a usage error. */
  constructor(connect: (() => Promise<RemoteInput>) | undefined, signal: AbortSignal) {
    this.#connect = connect;
    this.#signal = signal;
  }

  /** Resolves paths by Hadoop's rules. One comma-separated list may mix local paths and URLs. */
  async resolve(paths: readonly string[], options: WalkOptions): Promise<ResolvedFile[]> {
    if (paths.filter((path) => path === STANDARD_STREAM).length > 1) {
      throw new LispingError('LISPING_E_USAGE', 'Cannot read stdin more than once', {
        hint: 'Pass `--input -` only once.',
      });
    }
    const files: ResolvedFile[][] = [];
    for (const given of paths) {
      const parts = splitPathList(given);
      if (given === STANDARD_STREAM) files.push([{ path: given, size: 0, storedAt: '' }]);
      // Pass the list unsplit, so that an error can point out a file name that contains a comma.
      else
        for (const path of parts.some(isUrl) ? parts : [given])
          files.push(await this.#find(path, options));
    }
    return files.flat();
  }

  /** Resolves the side files, each of which is one local or remote file. */
  async resolveSideFiles(
    paths: Readonly<Record<string, string>>,
  ): Promise<Map<string, ResolvedFile>> {
    const files = new Map<string, ResolvedFile>();
    for (const [name, path] of Object.entries(paths).sort(([a], [b]) => compareStrings(a, b))) {
      if (isUrl(path) && this.#connect !== undefined) {
        checkSideFileName(name);
        const [file, ...others] = await this.#find(path, { recursive: false });
        if (file === undefined || others.length > 0)
          throw sideFileError(name, path, 'is not a single file');
        files.set(name, file);
      } else {
        const file = localSideFile(name, path);
        this.#versions.set(file, versionOf(file));
        files.set(name, file);
      }
    }
    return files;
  }

  /** Downloads the remote side files to the workspace. */
  async storeSideFiles(
    files: ReadonlyMap<string, ResolvedFile>,
    plan: OutputPlan,
  ): Promise<Map<string, ResolvedFile>> {
    const stored = await this.store([...files.values()], plan, true, 'side-file');
    return new Map([...files.keys()].map((name, index) => [name, stored[index]!]));
  }

  /** The paths of the local files that have been resolved. */
  localPaths(): string[] {
    return [...this.#versions.keys()].map(({ path }) => path);
  }

  /**
   * Copies stdin to the workspace, since splits and retries need to seek. Also copies remote files
   * if `download` is set, for a thread that cannot block on them.
   */
  async store(
    files: readonly ResolvedFile[],
    plan: OutputPlan,
    download: boolean,
    prefix = 'input',
  ): Promise<ResolvedFile[]> {
    const stored: ResolvedFile[] = [];
    for (const { remoteId, ...file } of files) {
      const storedAt = join(
        plan.workspace,
        `${prefix}-${stored.length}${sideFileSuffix(file.path)}`,
      );
      if (file.storedAt !== undefined) {
        const size = await this.#copy(readStdin(this.#signal), storedAt, plan);
        stored.push({ ...file, size, storedAt });
      } else if (remoteId === undefined) stored.push(file);
      else if (download) {
        await this.#copy(file.size === 0 ? [] : this.read(remoteId, 0, file.size), storedAt, plan);
        await this.verify(remoteId);
        stored.push({ ...file, storedAt });
      } else stored.push({ ...file, remoteId });
    }
    return stored;
  }

  /** @throws `LISPING_E_INPUT_CHANGED` if a local file was modified, replaced or deleted. */
  assertUnchanged(): void {
    for (const [file, version] of this.#versions) {
      if (versionOf(file) !== version) throw inputChangedError(file);
    }
  }

  /** Stops checking the local files. Call it once they have been copied. */
  stopWatching(): void {
    this.#versions.clear();
  }

  read(remoteId: number, offset: number, length: number): ReturnType<RemoteInput['read']> {
    const [remote, file] = this.#lookUp(remoteId);
    return remote.read(file, offset, length);
  }

  verify(remoteId: number): Promise<void> {
    const [remote, file] = this.#lookUp(remoteId);
    return remote.verify(file);
  }

  locate(remoteId: number): RemoteLocation {
    const [remote, file] = this.#lookUp(remoteId);
    return remote.locate(file);
  }

  /** As `RemoteInput.delegate`. */
  async delegate(): Promise<string | null> {
    return (await this.#remote?.delegate()) ?? null;
  }

  async revoke(credentials: string): Promise<void> {
    await this.#remote?.revoke(credentials);
  }

  async close(): Promise<void> {
    await this.#remote?.close();
  }

  async #find(path: string, options: WalkOptions): Promise<ResolvedFile[]> {
    if (!isUrl(path) || this.#connect === undefined) {
      const files = localFiles.resolve([path], options);
      for (const file of files) this.#versions.set(file, versionOf(file));
      return files;
    }
    this.#remote ??= await this.#connect();
    return (await this.#remote.resolve(path, options)).map((file) => ({
      path: file.path,
      size: file.size,
      remoteId: this.#remoteFiles.push(file) - 1,
      ...(file.blockSize === undefined ? {} : { blockSize: file.blockSize }),
    }));
  }

  #lookUp(remoteId: number): [RemoteInput, InputFile] {
    const file = this.#remoteFiles[remoteId];
    assert(this.#remote !== undefined && file !== undefined, 'a remote file has been resolved');
    return [this.#remote, file];
  }

  /** Returns the number of bytes. */
  async #copy(
    chunks: AsyncIterable<Uint8Array> | [],
    path: string,
    { displayPath }: OutputPlan,
  ): Promise<number> {
    let size = 0;
    withWriteErrors(displayPath, () => writeFileSync(path, ''));
    for await (const chunk of chunks) {
      this.#signal.throwIfAborted();
      withWriteErrors(displayPath, () => appendFileSync(path, chunk));
      size += chunk.length;
    }
    return size;
  }
}

async function* readStdin(signal: AbortSignal): AsyncGenerator<Uint8Array> {
  // Node presents a directory as an empty stream.
  if (fstatSync(0).isDirectory()) {
    throw new LispingError('LISPING_E_INPUT_IS_DIRECTORY', 'stdin is a directory', {
      hint: 'Pass the directory with `--input DIR`.',
    });
  }
  try {
    yield* addAbortSignal(signal, process.stdin);
  } catch (cause) {
    throw new LispingError('LISPING_E_INPUT_READ', 'Cannot read stdin', { cause });
  }
}

function versionOf({ path }: InputFile): string {
  const stats = withReadErrors(path, () => statSync(path, { bigint: true, throwIfNoEntry: false }));
  return stats === undefined ? 'deleted' : `${stats.ino} ${stats.size} ${stats.mtimeNs}`;
}
