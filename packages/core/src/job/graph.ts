// A program is a graph of passes. Each pass is one job, which may read inputs of the run and the
// output of earlier passes. `pipeline()` builds a chain, and a single job is a graph of one pass.
import type { SplitObstacle } from '../input/format.ts';
import type { FunctionAnalyzer } from '../codec/projection.ts';
import { codecName } from '../codec/wire.ts';
import { assert } from '../errors/assert.ts';
import type { AdaptiveJoin, InputAlternative } from './adaptive-join.ts';
import { asJob, isJob, type AnyJob, type Mapper, type Origin, type PassLinks } from './any-job.ts';
import type { Context } from './context.ts';
import type { FinalShuffle } from './output-parts.ts';
import { isOutputFormat, type FileSchema } from './output-format.ts';

const PIPELINE: unique symbol = Symbol.for('lisping.pipeline') as never; // cast to unique

/** The jobs of a program with several passes, as `pipeline()` returns them. */
export interface Pipeline {
  readonly [PIPELINE]: true;
  readonly jobs: readonly AnyJob[];
}

/** A pass, and its place in a graph. */
export interface PassDefinition extends Partial<Omit<PassLinks, 'index' | 'origins'>> {
  readonly job: AnyJob;
  /** `mapper` parses and maps one input in place of `job`. */
  readonly inputs: readonly { readonly origin: Origin; readonly mapper?: Mapper }[];
}

/**
 * Connects passes, which run in the given order. A pass without a `directory` is intermediate.
 *
 * @example
 * graph([
 *   { job: count, inputs: [{ origin: { input: 'books' } }] },
 *   { job: rank, inputs: [{ origin: { pass: 0 } }], directory: '' },
 * ]);
 */
export function graph(passes: readonly PassDefinition[]): Pipeline {
  const jobs = passes.map(({ job, inputs, sideFiles = {}, directory = null, ...rest }, index) => {
    const origins = inputs.map(({ origin }) => origin);
    const read = [...origins.flatMap((origin) => origin.pass ?? []), ...Object.values(sideFiles)];
    const isStored = (pass: number): boolean =>
      (passes[pass]?.directory ?? null) === null &&
      (pass < index || passes[pass]?.auxiliaryOf !== undefined);
    assert(read.every(isStored), 'a pass reads only earlier, intermediate passes');
    const mappers = inputs.map(({ mapper = job }) => mapperOf(mapper));
    const links = { ...rest, index, origins, sideFiles, directory };
    return asJob({ ...job, ...mappers[0], links, ...(inputs.length > 1 && { mappers }) });
  });
  return Object.freeze({ [PIPELINE]: true, jobs } as const);
}

function mapperOf({ input, readsRows, source, map, mapSetup, mapCleanup }: Mapper): Mapper {
  return { input, readsRows, source, map, mapSetup, mapCleanup };
}

/** Returns whether `value` was created by `pipeline()`, even by another copy of Lisping. */
export function isPipeline(value: unknown): value is Pipeline {
  return typeof value === 'object' && value !== null && PIPELINE in value;
}

/** The method with which a dataset compiles itself. */
export const PROGRAM: unique symbol = Symbol.for('lisping.program') as never; // cast to unique

/** What a dataset program, which is pure, gets from the code that loads it. */
export interface ProgramHost {
  /** The name of the program's file, if it has one. */
  readonly name?: string | undefined;
  /** The parameters that the program has read while it described its passes. */
  readonly parametersRead: readonly string[];
  /** Reads a parameter outside a task, and adds it to `parametersRead`. */
  readonly parameter?: Context['parameter'];
  /** Called when a task starts, whose functions may read more of them. */
  readonly onTask?: (context: Context) => void;
  /** Yields the lines of a local file. */
  readonly readLines: (path: string) => Iterable<string>;
  /** Returns the content of a local file. */
  readonly readBytes: (path: string) => Uint8Array;
  /** The budget of a task whose engine sets none. */
  readonly memoryBytes: number;
  /** Present where a run is planned, unless the optimizer is off. Tasks have none. */
  readonly analyzer?: FunctionAnalyzer | undefined;
  /** For a task: the `analysis` of the program as it was planned. */
  readonly analysis?: string | undefined;
  /** The job file was bundled again after it was analyzed, which has changed the text of its functions. */
  readonly isRebundled?: boolean | undefined;
  /** Only the first rows of each output are needed, as in `lisping head`. */
  readonly isPreview?: boolean | undefined;
  /** If the program's `outputs()` has a member with this name, the others are left out. */
  readonly member?: string | undefined;
  /** If present, it gets the first rows of each function that spreads an object. That makes the function faster. */
  readonly warmUpSpread?: ((row: unknown) => void) | undefined;
  /** Creates an empty file, for the rows that a task cannot hold in memory. */
  readonly createSpillFile: (context: Context) => SpillFile;
}

/** Whether the `directory` of a pass belongs to this member of `outputs()`. */
export function isInOutput(directory: string, member: string | undefined): boolean {
  return member !== undefined && `${directory}/`.startsWith(`${member}/`);
}

/** A temporary file of lines. It is gone when its task ends. */
export interface SpillFile {
  append(line: string): void;
  /** Yields all lines so far. */
  lines(): Iterable<string>;
  delete(): void;
}

/** Returns whether `value` is a job, a pipeline, a dataset or the output of one. */
export function isProgram(value: unknown): boolean {
  return (
    isJob(value) ||
    isPipeline(value) ||
    (typeof value === 'object' && value !== null && PROGRAM in value)
  );
}

/**
 * Returns the passes of a value that `isProgram`.
 *
 * @throws `LISPING_E_JOB_SHAPE` if the first job has no `map`.
 */
export function passesOf(program: unknown, host: ProgramHost): readonly AnyJob[] {
  if (isPipeline(program)) return program.jobs;
  if (!isJob(program))
    return (program as { [PROGRAM](host: ProgramHost): Pipeline })[PROGRAM](host).jobs;
  if (program.missingMap) throw program.missingMap;
  return [program];
}

/** Returns the job as a map task of one of its inputs runs it. */
export function withInput(job: AnyJob, input = 0): AnyJob {
  return job.mappers === undefined ? job : { ...job, ...job.mappers[input], mappers: undefined };
}

/** What the driver needs to know about a pass, as plain data. */
export interface PassOutline
  extends
    Omit<PassLinks, 'origins' | 'alternatives' | 'join' | 'finalShuffle' | 'sample'>,
    Pick<AnyJob, 'name' | 'reduces' | 'facts'> {
  readonly inputs: readonly InputOutline[];
  readonly join?: AdaptiveJoin<PassOutline> | undefined;
  readonly finalShuffle?: FinalShuffle<PassOutline> | undefined;
  readonly sample?: PassOutline | undefined;
  readonly hasCombine: boolean;
  /** How the pairs are partitioned and sorted. `keyCodec` is the name of the codec. */
  readonly shuffle: {
    readonly keyCodec: string;
    readonly hasPartitioner: boolean;
    readonly sortsValues: boolean;
  };
  /** The format of the files that the pass writes, also of those in an archive. */
  readonly fileFormat: FileFormatOutline;
  readonly fileSchema: FileSchema;
  readonly hasReduce: boolean;
  readonly hasFinal: boolean;
  /** Each part is an archive of several files. */
  readonly writesArchives: boolean;
  /** The text with which each part starts, unless it is empty or an archive. */
  readonly header: string;
}

/** Describes an output file. `header` and `quote` are as in `PartFormatter`, the rest as in `OutputFormat`. */
export type FileFormatOutline =
  | { readonly kind: 'text'; readonly header: string; readonly quote: string | undefined }
  | { readonly kind: 'binary'; readonly suffix: string; readonly emptyFile: Uint8Array };

export interface InputOutline {
  /** Null reads the mapper's `source`. */
  readonly origin: Origin | null;
  readonly alternative?: InputAlternative | undefined;
  /** `format` and `scan` stand for the input format's `planSplits` and `csv.scanSplits`. */
  readonly splitting: 'none' | 'bytes' | 'format' | 'scan';
  /** Present for `csv()`: its `splitObstacles`. */
  readonly csvObstacles?: readonly SplitObstacle[] | undefined;
  /** As in `InputFormat`. */
  readonly compressionRatio?: number | undefined;
  /** Directories called `column=value` are read too. */
  readonly hasPartitions?: boolean;
  /** The program has a `PartitionFilter` for this input. */
  readonly hasPartitionFilter?: boolean;
  /** The format can parse lines that another reader has divided. */
  readonly acceptsLines?: boolean;
  /** The format is CSV or JSON Lines, so it reads text as columns. */
  readonly parsesColumns?: boolean;
  /** The format has a `headerLength` function. */
  readonly hasHeader?: boolean;
}

const ONLY_PASS: PassLinks = { index: 0, origins: [{ input: '' }], sideFiles: {}, directory: '' };

/** Describes the passes of a program. An auxiliary pass is a member of the pass that it serves. */
export function outlinesOf(jobs: readonly AnyJob[]): PassOutline[] {
  const outlines = jobs.map(outlineOf);
  const outlineAt = (index: number): PassOutline => {
    const outline = outlines[index];
    assert(outline !== undefined, 'a pass refers to passes of its program');
    return outline;
  };
  const optional = (index: number | null): PassOutline | null =>
    index === null ? null : outlineAt(index);
  const withAuxiliary = (outline: PassOutline): PassOutline => {
    const { join, finalShuffle, sample } = jobs[outline.index]?.links ?? {};
    return {
      ...outline,
      join: join && {
        ...join,
        trial: outlineAt(join.trial),
        standIn: optional(join.standIn),
        orderingStandIn: optional(join.orderingStandIn),
      },
      sample: sample === undefined ? undefined : outlineAt(sample),
      finalShuffle: finalShuffle && {
        store: optional(finalShuffle.store),
        write: outlineAt(finalShuffle.write),
      },
    };
  };
  return outlines.filter(({ auxiliaryOf }) => auxiliaryOf === undefined).map(withAuxiliary);
}

/** Returns the passes that have a number of their own. */
export function mainPassesOf(jobs: readonly AnyJob[]): AnyJob[] {
  return jobs.filter(({ links }) => links?.auxiliaryOf === undefined);
}

/** Whether a pass reads an input if no join becomes a broadcast. */
export function isDefaultInput({ alternative }: InputOutline): boolean {
  return (alternative?.choices ?? []).every(({ small }) => small === null);
}

/** Describes a pass by itself. `index` is the position of the job among those that run. */
export function outlineOf(job: AnyJob, index: number): PassOutline {
  const { name, reduces, facts, output } = job;
  const {
    origins,
    alternatives,
    join: _,
    finalShuffle: __,
    sample: ___,
    ...links
  } = job.links ?? ONLY_PASS;
  const inputs = origins.map((origin, at): InputOutline => {
    const { source, input } = withInput(job, at);
    const splitting = input?.planSplits === undefined ? 'bytes' : 'format';
    const alternative = alternatives?.[at];
    if (source !== null) return { origin: null, alternative, splitting: 'none' };
    const whole = input?.csv?.scanSplits ? 'scan' : 'none';
    const hasPartitions = facts.readsPartitions || Boolean(input?.table?.select);
    return {
      origin,
      alternative,
      splitting: input?.splittable === false ? whole : splitting,
      csvObstacles: input?.csv?.splitObstacles,
      compressionRatio: input?.compressionRatio,
      hasPartitions,
      hasPartitionFilter:
        origin.input !== undefined && job.partitionFilters?.has(origin.input) === true,
      acceptsLines: input === null || input.openNumbered !== undefined, // the default formats do
      hasHeader: input?.headerLength !== undefined,
      parsesColumns: input?.name === 'csv' || input?.name === 'jsonLines',
    };
  });
  return {
    ...links,
    index,
    name,
    reduces,
    facts,
    inputs,
    hasCombine: job.combine.kind !== 'none',
    shuffle: {
      keyCodec: codecName(job.key),
      hasPartitioner: job.partition !== null,
      sortsValues: job.sortValues,
    },
    fileFormat: outlineFileFormat(output),
    fileSchema: fileSchemaOf(output),
    hasReduce: job.reduce !== null,
    hasFinal: job.final !== null,
    writesArchives: isOutputFormat(output) && output.archived !== undefined,
    header: isOutputFormat(output) && !output.archived ? output.openOutput().header : '',
  };
}

function fileSchemaOf(output: AnyJob['output']): FileSchema {
  const format = isOutputFormat(output) ? (output.archived ?? output) : undefined;
  return format?.fileSchema ?? { format: 'text' };
}

function outlineFileFormat(output: AnyJob['output']): FileFormatOutline {
  if (!isOutputFormat(output)) return { kind: 'text', header: '', quote: undefined };
  const format = output.archived ?? output;
  const { binary } = format;
  if (binary !== undefined)
    return { kind: 'binary', suffix: binary.suffix, emptyFile: binary.emptyFile() };
  const { header, quote } = format.openOutput();
  return { kind: 'text', header, quote };
}
