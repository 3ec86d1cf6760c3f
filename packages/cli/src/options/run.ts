// The options of `run()` and `submit()`, and of their commands.
import type { RunOptions } from '@lisping/runtime/local';
import type { SubmitOptions } from '../api/submit/options.ts';
import { inputFlag, pathInput, streamInput } from './input.ts';
import {
  ADDRESS,
  boolean,
  callback,
  integer,
  integerSyntax,
  once,
  SIZE_OR_ZERO,
  text,
} from './kinds.ts';
import type { TableFor } from './option.ts';
import {
  compress,
  CONTROL,
  HADOOP,
  jobOutput,
  LOCAL_RESOURCES,
  nameNode,
  OVERWRITE,
  SETTINGS,
  types,
} from './shared.ts';

export const RUN = {
  input: {
    ...streamInput,
    ...inputFlag(
      'Input file, directory, table, glob or comma-separated list; local, hdfs://, webhdfs://, s3:// or table://; - for stdin',
    ),
  },
  output: {
    ...text('the path of a directory', 'out', 'DIR'),
    isRequired: true,
    group: 'OUTPUT',
    summary:
      'Directory to create for the part files and _SUCCESS, or a table; local, hdfs://, s3:// or table://; - for stdout',
  },
  ...OVERWRITE,
  compress,
  ...SETTINGS,
  types,
  ...LOCAL_RESOURCES,
  nameNode,
  report: {
    ...text('the path of a file', 'run.html', 'FILE'),
    isUnprinted: true,
    group: 'DEBUGGING',
    summary:
      'Write an interactive HTML report with a timeline of the tasks, also if the program fails',
  },
  on: {
    ...text("the primary's address", 'primary:7070', 'HOST:PORT'),
    syntax: ADDRESS,
    group: 'CLUSTER',
    summary: 'Run on the cluster whose primary has this address',
  },
  secretFile: {
    ...text('the path of a file', 'secret', 'FILE'),
    group: 'CLUSTER',
    summary: "File with the cluster's shared secret",
  },
  attach: {
    ...text('the id of a job', '3fa9c1d207-19cadb1e6a08b7e6', 'JOB_ID'),
    isUnprinted: true,
    group: 'CLUSTER',
    summary: 'Follow a run that the same command submitted earlier, and fetch its output',
  },
  reconnectTimeout: {
    ...integer(1, Infinity, 600),
    ...once(integerSyntax(1, 1_000_000), 'SECONDS'),
    isUnprinted: true,
    group: 'CLUSTER',
    summary: 'Time to wait for a primary that goes away during the run [default: 600]',
  },
  ...CONTROL,
  onNotice: callback,
  jobOutput,
} satisfies TableFor<RunOptions>;

export const SUBMIT = {
  input: {
    ...pathInput,
    ...inputFlag(
      'Input file, directory, table, glob or comma-separated list; in HDFS, s3:// or table://',
    ),
  },
  output: {
    ...RUN.output,
    helpValue: 'PATH',
    summary:
      'Directory to create for the part files and _SUCCESS, or a table; in HDFS, s3:// or table://',
  },
  ...OVERWRITE,
  fetch: {
    ...text('the path of a local directory', 'out', 'DIR'),
    group: 'OUTPUT',
    summary: 'Also download the output to this new local directory',
  },
  compress,
  resume: {
    ...boolean,
    allowsNo: true,
    group: 'OUTPUT',
    summary:
      'Continue an unfinished run of the same command [default: yes, unless the program reads the clock]',
  },
  localBytes: {
    ...integer(0, Infinity, 0),
    ...once(SIZE_OR_ZERO, 'SIZE'),
    group: 'TUNING',
    summary:
      'Run a pass of a dataset on this machine if it reads at most this much, and is not the first. 0 runs all on YARN [default: 32 MiB]',
  },
  ...SETTINGS,
  types,
  ...HADOOP,
  ...CONTROL,
  onNotice: callback,
} satisfies TableFor<SubmitOptions>;
