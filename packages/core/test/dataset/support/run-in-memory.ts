// Runs a program through the driver and the task runner, with all files in memory.
import { crc32 } from 'node:zlib';
import { createAnalyzer } from '@lisping/runtime/bundle/analysis';
import {
  compileProgram,
  instructionsIn,
  passAt,
  runBoundedMapTask,
  slicesOf,
  runBoundedReduceTask,
  sumCounters,
  withInput,
  withInstructions,
  type ByteRange,
  type InputBytes,
  type ProgramHost,
  type SpillFile,
} from '@lisping/core';
import {
  commitOutputs,
  DISCARDED,
  isDiscardable,
  programOf,
  resolveSettings,
  runPasses,
  type MayBlameCut,
  type PassPlan,
  type PassResult,
} from '@lisping/runtime/driver';
import { digestCaptured } from '@lisping/runtime/host';
import { createSpillCodec, inputFormatOf } from '@lisping/core/formats';
import { DEFAULT_NAMING, splitFiles, type FileRef } from '@lisping/storage/io';
import { expect } from 'vitest';

/** The choices of an engine, on which no output may depend. */
interface EngineOptions {
  readonly splitBytes?: number | null;
  /** A task spills beyond this, and so do the rows of one key of a shuffle join. */
  readonly memoryBytes?: number;
  /** What the operators of a task may hold. [default: no limit] */
  readonly hostMemoryBytes?: number;
  /** Also the number of reduces of an intermediate pass, which only large inputs would raise. */
  readonly parallelism?: number;
  /** As in `Engine`. */
  readonly taskMemoryBytes?: number | undefined;
  /** Hadoop may report none. [default: true] */
  readonly hasCounters?: boolean;
  /** The input files are as if in S3. [default: false] */
  readonly isRemote?: boolean;
  /** [default: false] */
  readonly optimize?: boolean;
  /** Gives the client an analyzer even without the optimizer, as the real hosts do. */
  readonly hasAnalyzer?: boolean;
}

export const analyzer = createAnalyzer();

/** For a program that is compiled, but not run. */
export const HOST_WITHOUT_FILES: ProgramHost = {
  parametersRead: [],
  readBlocks: () => expect.unreachable(),
  createSpillFile: () => expect.unreachable(),
  memoryBytes: Infinity,
};

class Bytes {
  all: Buffer;
  /** Starts with `all`, and has room to grow. */
  #room: Buffer;

  constructor(text: string | Uint8Array = '') {
    this.all = this.#room = Buffer.from(text);
  }

  readonly append = (chunk: Uint8Array): void => {
    const length = this.all.length + chunk.length;
    if (length > this.#room.length) this.#room = Buffer.concat([this.all], 2 * length);
    this.#room.set(chunk, this.all.length);
    this.all = this.#room.subarray(0, length);
  };
  readonly read = (buffer: Uint8Array, position: number): number =>
    this.all.copy(buffer, 0, Math.min(position, this.all.length));
}

/**
 * `inputs` has the text of each file of each input. The result has the text of each part, by path.
 */
export async function runInMemory(
  exported: unknown,
  inputs: Readonly<Record<string, readonly (string | InputBytes)[]>> = {},
  options: EngineOptions & {
    readonly reduces?: number | undefined;
    /** Reads the first input of each pass as `--update` does. */
    readonly isRewrite?: boolean;
    /** The program as the tasks evaluate it, from another bundle. [default: `exported`] */
    readonly inTasks?: unknown;
    readonly parts?: number | undefined;
    /** As in `RunRequest`. */
    readonly fixedTableBytes?: number | undefined;
    readonly hotKeyMinimums?: { readonly inputBytes: number; readonly rows: number } | undefined;
  } = {},
) {
  const { splitBytes = null, memoryBytes = 100_000, parallelism = 1, taskMemoryBytes } = options;
  const stored = new Map<string, Bytes>();
  let created = 0;
  const store = (data: Bytes): FileRef => {
    const path = `file-${created++}`;
    const location = options.isRemote === true ? `s3://bucket/${path}` : path;
    stored.set(location, data);
    return { path, location, size: data.all.length, version: '' };
  };
  const open = ({ location, size }: FileRef) => ({
    size,
    read: stored.get(location)!.read,
    close() {},
  });
  const files = {
    async *read({ location }: FileRef, { start, length }: ByteRange) {
      yield stored.get(location)!.all.subarray(start, start + length);
    },
  };
  const readBlocks = (location: string) => [stored.get(location)!.all];
  let spilledRows = 0;
  const createSpillFile = (): SpillFile => {
    const lines: string[] = [];
    return {
      append: (line) => void lines.push(line),
      lines: () => lines,
      delete: () => void (spilledRows += lines.length),
    };
  };
  const loader = {
    ...HOST_WITHOUT_FILES,
    readBlocks,
    createSpillFile,
    digestCaptured,
    memoryBytes: options.hostMemoryBytes ?? Infinity,
  };
  const planned = compileProgram(exported, {
    ...loader,
    analyzer: options.optimize || options.hasAnalyzer ? analyzer : undefined,
    optimize: options.optimize,
  });
  /** As on other engines, tasks load the program again, without an analyzer. */
  let loaded: typeof planned | undefined;
  /** The directories whose parts were written by map tasks. */
  const mapOnly: string[] = [];
  /** The number of map tasks of each pass. */
  const tasks: number[] = [];

  const runPass = async (plan: PassPlan): Promise<PassResult> => {
    const parameters = withInstructions(plan.parameters, {
      rewrittenInputs: options.isRewrite ? [0] : [],
    });
    tasks.push(plan.splits.length);
    loaded ??= compileProgram(options.inTasks ?? exported, {
      ...loader,
      isRebundled: options.inTasks !== undefined,
      analysis: instructionsIn(parameters).analysis,
    });
    const job = passAt(loaded, plan.index);
    const reduces =
      plan.destination.kind !== 'output' ? (job.reduces ?? parallelism) : plan.reduces;
    if (plan.destination.kind === 'output' && reduces === 0)
      mapOnly.push(plan.destination.directory);
    const sides = Object.entries(plan.sideFiles).map(
      ([name, file]) => [name, file.location] as const,
    );
    const common = { attempt: 0, reduces, parameters, files: Object.fromEntries(sides) };
    const config = common;
    const maps = plan.splits.map((split, task) => {
      const [slices, data] = [slicesOf(split, plan.files), new Bytes()];
      const [{ file }] = slices;
      const mapper = withInput(job, file.input);
      const host = { memoryBytes, crc32, spillCodec: createSpillCodec(), write: data.append };
      const input =
        mapper.source === null ? splitFiles({ format: inputFormatOf(mapper), open, slices }) : null;
      return {
        ...runBoundedMapTask({ ...config, job: mapper, task, file: file.path }, input, host),
        data,
      };
    });
    const reducers = Array.from({ length: reduces }, (_, task) => {
      const segments = maps.map((map) => ({ ...map.segments[task]!, read: map.data.read }));
      const data = new Bytes();
      const host = {
        memoryBytes,
        crc32,
        spillCodec: createSpillCodec(),
        write: data.append,
        scratch: new Bytes(),
      };
      // Only a shuffle join gets the budget, since a broadcast that the program asks for would
      // fail.
      const budget = plan.join && Object.keys(plan.sideFiles).length === 0 ? { memoryBytes } : {};
      return { ...runBoundedReduceTask({ ...config, ...budget, job, task }, segments, host), data };
    });
    const parts = (reduces === 0 ? maps : reducers).map(({ data, records }) => ({
      file: store(data),
      summary: { records, sha256: '' },
    }));
    const counted = options.hasCounters === false ? [] : [...maps, ...reducers];
    return {
      parts,
      counters: sumCounters(counted.map(({ counters }) => counters)),
      isPartial: options.hasCounters === false,
      discard: async () => parts.forEach(({ file }) => stored.delete(file.location)),
    };
  };

  let discarded = 0;
  const tryPass = (plan: PassPlan, _: unknown, mayBlameCut?: MayBlameCut): Promise<PassResult> =>
    runPass(plan).catch(async (error: unknown) => {
      if (!isDiscardable(plan, error) || !(await mayBlameCut?.(error))) throw error;
      discarded++;
      return DISCARDED;
    });

  const add = (file: string | InputBytes): FileRef =>
    typeof file === 'string'
      ? store(new Bytes(file))
      : { ...store(new Bytes(file.bytes)), path: file.path, base: file.base ?? { directory: '' } };
  const given = Object.entries(inputs).map(([name, texts]) => [name, texts.map(add)] as const);
  const request = {
    inputs: { bound: new Map(), files: new Map(given), sideFiles: {} },
    settings: resolveSettings({
      reduces: options.reduces,
      parts: options.parts,
      splitBytes: splitBytes ?? undefined,
    }),
    fixedTableBytes: options.fixedTableBytes,
    hotKeyMinimums: options.hotKeyMinimums,
    environment: { passed: { TZ: 'UTC' }, unpassed: [] },
    warnings: [],
  };
  const { summary, outputs } = await runPasses(programOf(planned, files), request, {
    parallelism,
    taskMemoryBytes,
    runsTentativePasses: true,
    runPass: tryPass,
  });
  const committed: [string, Buffer][] = [];
  await commitOutputs(outputs!, {
    files,
    committer: {
      namingOf: () => DEFAULT_NAMING,
      async commitTask(written) {
        for (const { name, content } of written) {
          const data = new Bytes();
          for await (const chunk of content()) data.append(chunk);
          committed.push([name, data.all]);
        }
      },
    },
  });
  committed.sort(([a], [b]) => (a < b ? -1 : 1));
  /** The directories that a join writes at once. */
  const joined = planned.passes.flatMap(({ links: { join, destination } }) =>
    join && destination.kind === 'output' ? destination.directory : [],
  );
  return {
    parts: Object.fromEntries(committed.map(([name, bytes]) => [name, bytes.toString()])),
    binaryParts: Object.fromEntries(committed),
    mapOnly,
    joined,
    tasks,
    summary,
    spilledRows,
    discarded,
  };
}
