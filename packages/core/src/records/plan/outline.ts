// A compiled program as plain data, which the driver can receive from another thread.
import { codecName } from '../codec/wire.ts';
import type { SplitObstacle } from '../input/format.ts';
import type { DeclaredColumns } from '../input/table-file.ts';
import { validRecordsOf } from '../input/valid-records.ts';
import { withInput, type AnyJob } from '../job/any-job.ts';
import { isOutputFormat, type FileSchema } from '../job/output-format.ts';
import type { AdaptiveJoin, InputAlternative } from './adaptive-join.ts';
import type { CompiledPass } from './graph.ts';
import type { FinalShuffle } from './output-parts.ts';
import type { Origin, PassLinks } from './pass.ts';
import { mainPassesOf, passAt, type CompiledProgram, type PartitionFilter } from './program.ts';

/** What the driver needs to know about a program. */
export interface ProgramOutline extends Pick<CompiledProgram, 'kind' | 'facts'> {
  /**
   * The main passes, in order. An auxiliary pass is nested in the outline of the main pass that it
   * serves.
   */
  readonly passes: readonly PassOutline[];
}

/** What the driver needs to know about a pass, as plain data. */
export interface PassOutline
  extends
    Omit<PassLinks, 'origins' | 'alternatives' | 'join' | 'finalShuffle' | 'sample'>,
    Pick<CompiledPass, 'name' | 'reduces' | 'kind' | 'independentOfSplits' | 'mayValuesWait'> {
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
  /**
   * The format of the files that the pass writes. If its parts are archives, the format of the
   * archived files.
   */
  readonly fileFormat: FileFormatOutline;
  readonly fileSchema: FileSchema;
  readonly hasReduce: boolean;
  readonly hasFinal: boolean;
  /** True if each part is an archive of several files. */
  readonly writesArchives: boolean;
  /** The header at the start of each nonempty part. It is '' if the parts are archives. */
  readonly header: string;
}

/**
 * Describes an output file. `header`, `quote` and `escape` are as in `PartFormatter`, the rest as
 * in `OutputFormat`.
 */
export type FileFormatOutline =
  | {
      readonly kind: 'text';
      readonly header: string;
      readonly quote: string | undefined;
      readonly escape?: string;
    }
  | { readonly kind: 'binary'; readonly suffix: string; readonly emptyFile: Uint8Array };

export interface InputOutline {
  /** Where the input comes from, or null if the records come from the mapper's `source`. */
  readonly origin: Origin | null;
  readonly alternative?: InputAlternative | undefined;
  /**
   * How a file can be split: not at all (`none`), at any offset (`bytes`), by the input format's
   * `planSplits` (`format`), or by its `csv.scanSplits` or else tentatively at any offset (`scan`).
   */
  readonly splitting: 'none' | 'bytes' | 'format' | 'scan';
  /**
   * The reasons why a CSV file cannot be split at an arbitrary offset. Present only for `csv()`.
   */
  readonly csvObstacles?: readonly SplitObstacle[] | undefined;
  /** See `InputFormat.encoding`. */
  readonly encoding?: string | undefined;
  /** The options on which the scan of a CSV file depends. */
  readonly csvDialect?: string | undefined;
  /** The estimated ratio of shuffled bytes to file bytes. See `InputFormat.compressionRatio`. */
  readonly compressionRatio?: number | undefined;
  /** True if `column=value` subdirectories are read too. */
  readonly hasPartitions?: boolean;
  /** Present if the program has a `PartitionFilter` for this input. */
  readonly partitionFilter?: Omit<PartitionFilter, 'judge' | 'findMissing'> | undefined;
  /**
   * True if the format can parse lines that another reader, such as Hadoop's, has already split.
   */
  readonly acceptsLines?: boolean;
  /** True if a file of the format has bytes even without records, such as its header. */
  readonly alwaysHasBytes?: boolean;
  /** True if the format parses text into columns, as CSV and JSON Lines do. */
  readonly parsesColumns?: boolean;
  /** Present for `hive()`: the columns of its schema. */
  readonly hiveColumns?: DeclaredColumns | undefined;
  /** True if the format drops malformed records, and the run must stop if a file has no others. */
  readonly needsValidRecords?: boolean;
}

export function outlineProgram(program: CompiledProgram): ProgramOutline {
  const passes = mainPassesOf(program).map((pass) => ({
    ...outlinePass(pass, program.partitionFilters),
    ...outlineAuxiliaryPasses(program, pass.links),
  }));
  return { kind: program.kind, facts: program.facts, passes };
}

function outlineAuxiliaryPasses(
  program: CompiledProgram,
  { join, finalShuffle, sample }: PassLinks,
): Pick<PassOutline, 'join' | 'finalShuffle' | 'sample'> {
  const outlineAt = (index: number): PassOutline =>
    outlinePass(passAt(program, index), program.partitionFilters);
  const optional = (index: number | null): PassOutline | null =>
    index === null ? null : outlineAt(index);
  return {
    join: join && {
      ...join,
      trial: outlineAt(join.trial),
      merge: outlineAt(join.merge),
      filter: outlineAt(join.filter),
      fixed: join.fixed && { ...join.fixed, exactTrial: outlineAt(join.fixed.exactTrial) },
      standIn: optional(join.standIn),
      orderingStandIn: optional(join.orderingStandIn),
    },
    sample: sample === undefined ? undefined : outlineAt(sample),
    finalShuffle: finalShuffle && {
      store: optional(finalShuffle.store),
      write: outlineAt(finalShuffle.write),
    },
  };
}

/** Returns true if the input is read when every adaptive join runs as a shuffle. */
export function isDefaultInput({ alternative }: InputOutline): boolean {
  return (alternative?.choices ?? []).every(({ loaded }) => loaded === 'nothing');
}

const FORMATS_WITH_BYTES = ['parquet', 'orc', 'avro', 'sequenceFile', 'json'];

/** Describes a pass without its auxiliary passes. */
export function outlinePass(
  job: CompiledPass,
  partitionFilters: CompiledProgram['partitionFilters'] = new Map(),
): PassOutline {
  const { name, reduces, kind, independentOfSplits, output } = job;
  const { origins, alternatives, join: _, finalShuffle: __, sample: ___, ...links } = job.links;
  const inputs = origins.map((origin, at): InputOutline => {
    const { source, input } = withInput(job, at);
    const alternative = alternatives?.[at];
    if (source !== null) return { origin: null, alternative, splitting: 'none' };
    const filter = origin.input === undefined ? undefined : partitionFilters.get(origin.input);
    return {
      origin,
      alternative,
      splitting: splittingOf(input),
      csvObstacles: input?.csv?.splitObstacles,
      encoding: input?.encoding,
      csvDialect: input?.csv?.dialect,
      compressionRatio: input?.compressionRatio,
      hasPartitions: kind === 'dataset' || Boolean(input?.table?.select),
      partitionFilter: filter && {
        comparedColumns: filter.comparedColumns,
        usesComputedConstants: filter.usesComputedConstants,
      },
      // The default formats accept lines.
      acceptsLines: input === null || input.openNumbered !== undefined,
      needsValidRecords: validRecordsOf(input) !== null,
      hiveColumns: input?.hiveColumns,
      alwaysHasBytes: input?.csv?.hasHeader ?? FORMATS_WITH_BYTES.includes(input?.name ?? ''),
      parsesColumns: input !== null && ['csv', 'json', 'jsonLines'].includes(input.name),
    };
  });
  return {
    ...links,
    name,
    reduces,
    kind,
    independentOfSplits,
    inputs,
    ...(job.mayValuesWait && { mayValuesWait: true }),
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

function splittingOf(input: AnyJob['input']): InputOutline['splitting'] {
  if (input?.splittable === false) return input.csv?.scanSplits ? 'scan' : 'none';
  return input?.planSplits === undefined ? 'bytes' : 'format';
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
  const { header, quote, escape } = format.openOutput();
  return { kind: 'text', header, quote, ...(escape !== undefined && { escape }) };
}
