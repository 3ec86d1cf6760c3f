// Delivers the output of a run: as a directory, on stdout, as an async iterable, or as arrays.
import { createReadStream } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  assert,
  errorCode,
  isUrl,
  LispingError,
  type PassOutline,
  type ProgramOutline,
  type Result,
} from '@lisping/core';
import { markEnd } from '@lisping/core/formats';
import {
  commitJob,
  loadLayouts,
  PartStager,
  type CallerWatch,
  type CommitResult,
  type OutputPlan,
  type ResolvedInputs,
} from '@lisping/runtime/driver';
import { readResults } from '@lisping/runtime/host';
import { writeToStdout } from '@lisping/runtime/host/stdout';
import {
  createWorkspace,
  TEMPORARY_TAGS,
  temporaryWriteError,
  toLocation,
  withWriteErrors,
  type Committer,
  type FileSystems,
  type LocalWorkspace,
  type Location,
  type Part,
  type StagingArea,
} from '@lisping/storage/io';
import { resultsOf } from './context.ts';
import { storeResults, type StoredResults } from './result-store.ts';
import type { ResolvedRunOptions } from './run-options.ts';
import { STANDARD_STREAM } from './streams.ts';
import { temporaryParts } from './temporary-parts.ts';

const MIB = 1024 * 1024;

interface DeliveryContext {
  readonly options: ResolvedRunOptions;
  readonly files: FileSystems;
  readonly watch: CallerWatch;
}

/** An output that passes can write to. */
interface PreparedOutput {
  readonly plan: OutputPlan;
  readonly committer: Committer;
  readonly staging: StagingArea;
  readonly stager: PartStager;
  /** A local directory for temporary files. */
  readonly workspace: string;
}

/** The output of a run whose passes have ended. Some of its parts may not be staged yet. */
export interface PendingOutput extends PreparedOutput {
  readonly program: ProgramOutline;
  readonly outputs: Parameters<PartStager['finish']>[0];
}

interface DeliveredOutput extends CommitResult<Part> {
  /** The option `output`, or the results if the option is not set. */
  readonly destination: { readonly output: string } | Results;
}

/** The rows of each member of `outputs()`. A member that is an `outputs()` itself is an object. */
interface NamedRows {
  [name: string]: unknown[] | NamedRows;
}

type Results = AsyncIterable<unknown> &
  Disposable &
  AsyncDisposable & { readonly outputs?: NamedRows };

/** Owns the committer and the temporary directory of a run. Call `abort` if the run fails. */
export class OutputDelivery {
  /** Stands for the workspace in errors. */
  readonly displayPath: string;
  /** The directory that the committer writes. */
  readonly location: Location;
  readonly #context: DeliveryContext;
  /** Holds output that is not kept, or the workspace for remote output. */
  readonly #temporary: LocalWorkspace | null;
  #setup: Promise<PreparedOutput> | undefined;

  static async create(context: DeliveryContext): Promise<OutputDelivery> {
    return new OutputDelivery(context, await createLocation(context.options.output));
  }

  constructor(context: DeliveryContext, { location, temporary }: OutputLocation) {
    this.#context = context;
    this.location = location;
    this.#temporary = temporary;
    this.displayPath = temporary?.path ?? location;
  }

  /** @throws LISPING_E_USAGE if the output must go to stdout, but is not one table of text. */
  assertDeliverable(passes: readonly PassOutline[]): void {
    if (this.#context.options.output !== STANDARD_STREAM) return;
    const written = writingPasses(passes);
    if (written.length > 1 || written[0]?.writesArchives) {
      const message = 'Cannot use --output -: the output is binary, or has several directories';
      throw new LispingError('LISPING_E_USAGE', message, { hint: 'Pass a directory to --output.' });
    }
  }

  /**
   * Checks that the program fits the output, and creates the staging area. The commit must not
   * delete `protect`.
   */
  setUp(
    plan: OutputPlan,
    program: ProgramOutline,
    inputs: ResolvedInputs,
    protect: readonly Location[],
  ): Promise<PreparedOutput> {
    const committer = plan.createCommitter();
    const { files, watch } = this.#context;
    const stager = new PartStager({
      files,
      committer,
      signal: watch.stopped,
      temporaryParts: temporaryParts(this.displayPath),
    });
    const layouts = loadLayouts(program);
    this.#setup = committer
      .setupJob({ layouts, input: inputs.asRunInput, protect })
      .then((staging) => {
        return {
          plan,
          committer,
          staging,
          stager,
          workspace: this.#temporary?.path ?? staging.workspace,
        };
      });
    return this.#setup;
  }

  async deliver(pending: PendingOutput): Promise<DeliveredOutput> {
    const {
      program: { passes },
      outputs,
      staging,
      stager,
      committer,
    } = pending;
    const { options, watch } = this.#context;
    const { output } = options;
    const parts = await stager.finish(outputs);
    if (output === STANDARD_STREAM) {
      const [pass] = writingPasses(passes);
      await watch.race(printParts(staging.directory, parts, pass, watch.stopped));
      watch.stopped.throwIfAborted();
      await this.abort();
      return { parts, warnings: [], destination: { output } };
    }
    watch.stopped.throwIfAborted();
    if (output === undefined) {
      const destination = this.#takeResults(pending);
      // Nothing is committed, so only an abort releases the staging area and its socket.
      await committer.abortJob();
      return { parts, warnings: [], destination };
    }
    const result = await commitJob(committer, parts, pending.plan);
    this.#temporary?.remove();
    return { ...result, destination: { output } };
  }

  /**
   * Members of `outputs()` are read at once, so that the files can be removed whichever of them the
   * caller uses.
   */
  #takeResults(pending: PendingOutput): Results {
    const { program, outputs, workspace } = pending;
    assert(this.#temporary !== null, 'a run without an output has a temporary directory');
    const hasRows = program.kind === 'dataset';
    if (hasRows && outputs.some(({ directory }) => directory !== '')) {
      const byName = rowsByName(collectResults(pending));
      this.#temporary.remove();
      return {
        outputs: byName,
        [Symbol.asyncIterator]: () => refuseIteration(byName),
        ...disposing(() => {}),
      };
    }
    const files = outputs.flatMap(({ step, parts }) =>
      resultsOf({ workspace }, step, parts.length),
    );
    return iterateOnce(storeResults(files, this.#temporary), hasRows);
  }

  /** Removes what the run has written. No worker may be running. */
  async abort(): Promise<void> {
    // An interrupted run does not wait for `setUp`, which may still be creating directories.
    const prepared = await this.#setup?.catch(() => undefined);
    await prepared?.stager.stop();
    await prepared?.committer.abortJob();
    this.#temporary?.remove();
  }
}

interface OutputLocation {
  /** The directory that the committer writes. */
  readonly location: Location;
  readonly temporary: LocalWorkspace | null;
}

/** Creates a temporary directory, unless the output is a local directory. */
async function createLocation(output: string | undefined): Promise<OutputLocation> {
  const kept = output === undefined || output === STANDARD_STREAM ? null : toLocation(output);
  if (kept !== null && !isUrl(kept)) return { location: kept, temporary: null };
  const created = await createWorkspace(tmpdir(), { tag: TEMPORARY_TAGS.run }).catch(
    (error: unknown) => {
      throw temporaryWriteError(tmpdir(), error);
    },
  );

  const temporary = removedAtExit(created);
  return { location: kept ?? toLocation(join(temporary.path, 'output')), temporary };
}

/** The temporary directories of this process that still exist. */
const unremoved = new Set<LocalWorkspace>();

function removeAll(): void {
  for (const workspace of unremoved) workspace.remove();
}

/**
 * Wraps a workspace so that it is also removed when the process exits. A process that is killed
 * runs no handler. A later run removes its directories.
 */
function removedAtExit(workspace: LocalWorkspace): LocalWorkspace {
  if (unremoved.size === 0) process.on('exit', removeAll);
  unremoved.add(workspace);
  return {
    path: workspace.path,
    remove() {
      workspace.remove();
      unremoved.delete(workspace);
      if (unremoved.size === 0) process.off('exit', removeAll);
    },
  };
}

function writingPasses(passes: readonly PassOutline[]): PassOutline[] {
  return passes.filter(({ destination }) => destination.kind === 'output');
}

/** The end of printed CSV that decides whether it needs a mark. */
const TAIL_BYTES = 64 * 1024;

/**
 * Prints one table, with only the first header. Stops quietly if the reader closes the pipe, as
 * `head` does.
 */
async function printParts(
  directory: string,
  parts: readonly Part[],
  pass: PassOutline | undefined,
  signal: AbortSignal,
): Promise<void> {
  const print = async (chunk: Buffer): Promise<boolean> => {
    signal.throwIfAborted();
    const error = await writeToStdout(chunk);
    if (errorCode(error) === 'EPIPE') return false;
    withWriteErrors('stdout', () => {
      if (error instanceof Error) throw error;
    });
    return true;
  };
  let tail = '';
  for (const [index, { name }] of parts.filter(({ bytes }) => bytes > 0).entries()) {
    const start = index === 0 ? 0 : Buffer.byteLength(pass?.header ?? '');
    // The stream has no encoding.
    const chunks: AsyncIterable<Buffer> = createReadStream(join(directory, name), {
      start,
      highWaterMark: MIB,
    });
    for await (const chunk of chunks) {
      if (!(await print(chunk))) return;
      tail = (tail + chunk.subarray(-TAIL_BYTES).toString('latin1')).slice(-TAIL_BYTES);
    }
  }
  const mark = pass?.fileSchema.format === 'csv' ? markEnd(tail) : '';
  if (mark !== '') await print(Buffer.from(mark));
}

/** Reads the captured pairs of each output into memory, by its directory. */
function collectResults({ outputs, workspace }: PendingOutput): Map<string, Result[]> {
  return new Map(
    outputs.map(({ directory, step, parts }) => [
      directory,
      [...readResults(resultsOf({ workspace }, step, parts.length))],
    ]),
  );
}

function rowsByName(results: ReadonlyMap<string, readonly Result[]>): NamedRows {
  const root: NamedRows = {};
  const add = (parent: NamedRows, [name = '', ...below]: string[], rows: unknown[]): NamedRows => {
    const known = Object.hasOwn(parent, name) ? parent[name] : undefined;
    const members = known === undefined || Array.isArray(known) ? {} : known;
    parent[name] = below.length === 0 ? rows : add(members, below, rows);
    return parent;
  };
  for (const [directory, pairs] of results)
    add(
      root,
      directory.split('/'),
      pairs.map(([row]) => row),
    );
  return root;
}

function refuseIteration(outputs: NamedRows): never {
  throw new LispingError('LISPING_E_USAGE', 'Cannot iterate over the results of outputs()', {
    hint: `The property \`outputs\` of the result has the rows of each member: ${Object.keys(outputs).join(', ')}.`,
  });
}

/**
 * Returns the records of each output as rows. A dataset emits its rows as keys, and a job's pairs
 * become objects.
 */
export function previewRows(pending: PendingOutput): Map<string, unknown[]> {
  const toRow = ([key, value]: Result): unknown => {
    if (pending.program.kind === 'dataset') return key;
    return value === undefined ? { key } : { key, value };
  };
  return new Map([...collectResults(pending)].map(([name, pairs]) => [name, pairs.map(toRow)]));
}

function disposing(dispose: () => void): Disposable & AsyncDisposable {
  return { [Symbol.dispose]: dispose, [Symbol.asyncDispose]: async () => dispose() };
}

/** The files are removed when the iteration ends, or when the results are disposed. */
function iterateOnce(results: StoredResults, hasRows: boolean): Results {
  let isUsed = false;
  const dispose = (): void => {
    isUsed = true;
    results.remove();
  };
  return {
    ...disposing(dispose),
    async *[Symbol.asyncIterator]() {
      if (isUsed) {
        throw new LispingError('LISPING_E_USAGE', 'The results of run() can be read only once', {
          hint: 'Collect them in an array before they are disposed, or pass `output` to keep them in files.',
        });
      }
      isUsed = true;
      try {
        for (const pair of readResults(results.paths)) yield hasRows ? pair[0] : pair;
      } finally {
        dispose();
      }
    },
  };
}
