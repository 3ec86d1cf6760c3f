// The options that several functions and commands take. Flags appear in the order of their rows,
// both within a group of the help and in a printed command.
import { MAX_PARTS, type Allowance } from '@lisping/core';
import type { SettingOptions } from '@lisping/runtime/driver';
import type { OverwriteOptions } from '@lisping/storage/io';
import type { ClusterOptions } from '../api/submit/options.ts';
import {
  ANY_TEXT,
  boolean,
  callback,
  integer,
  integerSyntax,
  isBetween,
  isListOf,
  isNonEmpty,
  MEMORY,
  namedStrings,
  NON_EMPTY,
  once,
  oneOf,
  repeated,
  rule,
  serverUrls,
  size,
  text,
} from './kinds.ts';
import type { Option, OptionTable, TableFor } from './option.ts';

/** The options that configure a job, wherever it runs. */
export const SETTINGS = {
  recursive: {
    ...boolean,
    group: 'INPUT',
    summary: 'Also read the subdirectories of input directories, to any depth',
  },
  reduces: {
    ...integer(0, Infinity, 4),
    ...once(integerSyntax(0, MAX_PARTS), 'R'),
    group: 'TUNING',
    summary:
      'Number of reduce tasks in each pass, and so of parts, unless the program sets its own [default: 1, or for a dataset one per 256 MiB that the pass reads, up to 1,000, and more for a small output]',
  },
  parts: {
    ...integer(1, Infinity, 4),
    ...once(integerSyntax(1, MAX_PARTS), 'N'),
    group: 'OUTPUT',
    summary:
      "Number of parts of a dataset's output, whatever its other passes have [default: 1, 2, 4, 8 or 16 for up to 64 MiB of rows each, then one per 256 MiB up to 1,000, and then per GiB]",
  },
  splitBytes: {
    ...size(1_048_576),
    group: 'TUNING',
    summary:
      'Input split size, in bytes or with a unit: KB, MB, GB and TB are powers of 1,024, like KiB and MiB [default: 128 MiB; for a job() in HDFS, the block size; a dataset may choose less if its output stays the same]',
  },
  parameters: {
    ...namedStrings("{ limit: '10' }"),
    flag: 'param',
    group: 'PROGRAM',
    summary: 'Set a value for context.parameter(NAME)',
  },
  files: {
    ...namedStrings("{ names: 'names.json' }"),
    flag: 'file',
    helpValue: 'NAME=PATH',
    group: 'PROGRAM',
    summary: 'Ship a side file to every task, for sideFile(NAME) or context.file(NAME)',
  },
  env: {
    ...namedStrings("{ TZ: 'UTC' }"),
    group: 'PROGRAM',
    summary: 'Set an environment variable for the tasks [default: TZ=UTC]',
  },
  optimize: {
    ...boolean,
    isNegated: true,
    group: 'TUNING',
    summary:
      'Read all columns, rows and partitions of a dataset, and shuffle every join that does not ask for a broadcast',
  },
  strict: {
    ...boolean,
    group: 'PROGRAM',
    summary: 'Also fail, and write no output, if a warning only says that the output may be wrong',
  },
  // `resolveSettings` rejects an unknown code, and suggests the nearest.
  allow: {
    ...rule<Allowance[]>(
      (value) => isListOf(value, (code) => typeof code === 'string'),
      'an array of warning codes',
      "['LISPING_W_EMPTY_OUTPUT']",
    ),
    ...repeated(ANY_TEXT, 'CODE[.VARIANT][:INPUT]'),
    toValue: (codes: Allowance[]) => codes,
    group: 'PROGRAM',
    summary:
      'Accept the warning with this code, so that it does not stop a run, or fail --strict or a test. With .VARIANT, accept only that variant of the code. With :INPUT, lift a stop for that input only',
  },
} satisfies TableFor<SettingOptions>;

/** The options for an output that exists. */
export const OVERWRITE = {
  overwrite: {
    ...boolean,
    group: 'OUTPUT',
    summary:
      'Replace an existing output directory without partitions, once the program has succeeded',
  },
  overwritePartitions: {
    ...rule<OverwriteOptions['overwritePartitions']>(
      (value) =>
        value === 'written' || value === 'all' || (isListOf(value, isNonEmpty) && value.length > 0),
      '"written", "all", or an array of one or more partitions',
      "['day=2026-03-01']",
    ),
    ...repeated(NON_EMPTY, 'PARTITION|MEMBER|written|all'),
    group: 'TABLE',
    summary:
      'Load into a table. A path such as day=2026-03-01 or a range such as day=2026-03-01..2026-03-30, which can be repeated: replace exactly those partitions, and fail at a row for any other; a member of outputs() without partitions: replace it too; written: replace the partitions that get rows; all: replace the whole table',
  },
  overwriteSchema: {
    ...boolean,
    group: 'TABLE',
    summary:
      'With --overwrite-partitions all, let a run that reads the table drop or retype its columns',
  },
  append: {
    ...text('a name for the change', 'sales-2026-03-02', 'NAME'),
    group: 'TABLE',
    summary:
      'Add the rows to a Delta Lake or Iceberg table, unless it already has a change with this name',
  },
  update: {
    ...boolean,
    group: 'TABLE',
    summary:
      'Change a table that the program reads. Only deleteWhere, deleteMatching and the DELETE of a merge remove rows',
  },
  allowShrink: {
    ...boolean,
    group: 'TABLE',
    summary:
      'Let an overwrite or an update leave less than a tenth of a partition or a table, and let empty input replace rows',
  },
  allowShrinkOf: {
    ...rule<string[]>(
      (value) => isListOf(value, isNonEmpty),
      'an array of members of outputs()',
      "['rejected']",
    ),
    ...repeated(NON_EMPTY, 'MEMBER'),
    group: 'TABLE',
    summary: 'Like --allow-shrink, but only for this member of outputs()',
  },
  addColumns: {
    ...boolean,
    group: 'TABLE',
    summary: "Add the output's new nullable columns and fields to a Delta Lake or Iceberg table",
  },
  delta: {
    ...boolean,
    group: 'TABLE',
    summary: 'Create the output as a Delta Lake table, if it does not exist',
  },
} satisfies TableFor<OverwriteOptions>;

export const nameNode = {
  ...text("the NameNode's web address", 'http://namenode:9870', 'URL'),
  flag: 'namenode',
  group: 'CLUSTER',
  summary:
    'NameNode web address, such as http://HOST:9870; separate HA NameNodes with commas [default: $LISPING_NAMENODE, or from $HADOOP_CONF_DIR]',
} satisfies Option;

export const compress = {
  ...oneOf('gzip'),
  group: 'OUTPUT',
  summary: 'Compress the part files of text, as part-00000.gz and so on',
} satisfies Option;

export const types = {
  ...boolean,
  isNegated: true,
  group: 'PROGRAM',
  summary: 'Do not run the TypeScript compiler on the program',
} satisfies Option;

/** The options that select a Hadoop cluster and the way to submit to it. */
export const HADOOP = {
  resourceManager: {
    ...serverUrls('http://resource-manager:8088'),
    group: 'CLUSTER',
    summary:
      'ResourceManager web address, such as http://HOST:8088; separate HA ResourceManagers with commas [default: from $HADOOP_CONF_DIR]',
  },
  nameNode,
  via: {
    ...oneOf('http', 'cli'),
    group: 'CLUSTER',
    summary: "Submit through YARN's REST API or the local hadoop command [default: auto-detect]",
  },
  queue: {
    ...text('the name of a YARN queue', 'default', 'NAME'),
    group: 'CLUSTER',
    summary: 'YARN queue to submit to [default: from $HADOOP_CONF_DIR]',
  },
  properties: {
    ...namedStrings("{ 'mapreduce.map.memory.mb': '2048' }"),
    flag: 'property',
    group: 'CLUSTER',
    summary: 'Set a Hadoop property, like hadoop -D',
  },
  shipNode: {
    ...boolean,
    group: 'CLUSTER',
    summary: 'Upload the local Node.js binary, for clusters without Node.js',
  },
} satisfies TableFor<ClusterOptions>;

/** The threads and the memory of a run on this machine. */
export const LOCAL_RESOURCES = {
  workers: {
    ...integer(1, 1_024, 4),
    group: 'TUNING',
    summary:
      'Number of tasks to run at a time, lowered to at most 4 per core [default: the available cores, if memory allows]',
  },
  maxMemory: {
    ...rule<number>((value) => isBetween(value, 1, Infinity), 'a number of MiB, at least 1', '512'),
    ...once(MEMORY, 'MB'),
    group: 'TUNING',
    summary:
      'Limit for the buffers of all workers together, in MiB or with a unit; more data spills to disk [default: 256 per worker, if memory allows]',
  },
} satisfies OptionTable;

/** The options with which a caller follows and stops a function. They have no flags. */
export const CONTROL = {
  signal: rule<AbortSignal>(
    (value) => value instanceof AbortSignal,
    'an AbortSignal',
    'new AbortController().signal',
  ),
  onProgress: callback,
} satisfies OptionTable;

export const jobOutput = rule<NodeJS.WritableStream>(
  (value) => value instanceof Object && 'write' in value,
  'a writable stream',
  'process.stderr',
);
