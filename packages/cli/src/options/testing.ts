// The options of `check()` and `simulate()`, and of `lisping check`, `sim` and `replay`.
import type { CheckOptions } from '../api/check/options.ts';
import type { SimulateOptions } from '../api/simulate/options.ts';
import { dataInput, inputFlag } from './input.ts';
import {
  ANY_TEXT,
  boolean,
  DURATION,
  integer,
  isBetween,
  NON_EMPTY,
  once,
  oneOf,
  PROBABILITY,
  rule,
  text,
} from './kinds.ts';
import type { OptionTable, TableFor } from './option.ts';
import {
  compress,
  CONTROL,
  jobOutput,
  LOCAL_RESOURCES,
  nameNode,
  SETTINGS,
  types,
} from './shared.ts';

const input = {
  ...dataInput,
  ...inputFlag(
    'Input file, directory, table, glob or comma-separated list; local, hdfs://, s3:// or table://',
  ),
};

const seed = {
  ...rule<string | number>(
    (value) => typeof value === 'string' || isBetween(value, -Infinity, Infinity),
    'a string or a number',
    '42',
  ),
  ...once(ANY_TEXT, 'S'),
};

const newFile = { ...once(NON_EMPTY, 'FILE'), isUnprinted: true };

// A check chooses its own splits and parts.
const { parts: _, splitBytes: __, ...CHECK_SETTINGS } = SETTINGS;

export const CHECK = {
  input,
  nameNode,
  ...CHECK_SETTINGS,
  timeLimit: {
    ...rule<number>(
      (value) => isBetween(value, Number.MIN_VALUE, Number.MAX_VALUE),
      'a positive number of seconds',
      '60',
    ),
    ...once(DURATION, 'TIME'),
    summary:
      'End within about this time, by reading less of the input [default: 30s of CPU time, or up to 5m to test 1,000 rows]',
  },
  sample: { ...oneOf('all'), summary: 'Test the whole input, without a time limit' },
  types,
  strict: { ...SETTINGS.strict, summary: 'Fail if a warning says that the output may be wrong' },
  seed: {
    ...seed,
    summary:
      'Any string; the same seed repeats the same tests, unless the time limit cuts them short [default: random]',
  },
  ...CONTROL,
  jobOutput,
} satisfies TableFor<CheckOptions>;

export const CHECK_COMMAND = {
  ...CHECK,
  asTest: { ...newFile, summary: 'Write the check to this new file as a vitest regression test' },
} satisfies OptionTable;

/** The simulator itself validates the members of `faults` and `knobs`. */
export const SIMULATE = {
  input,
  nameNode,
  ...SETTINGS,
  replicas: {
    ...integer(1, 100_000, 50),
    group: 'SIMULATION',
    summary: 'Number of replicas (worker nodes) [default: 50]',
  },
  failRate: {
    ...rule<number>((value) => isBetween(value, 0, 1), 'a number from 0 to 1', '0.1'),
    ...once(PROBABILITY, 'P'),
    unprintedValue: 0,
    group: 'SIMULATION',
    summary: 'Probability, from 0 to 1, that a replica crashes during the run [default: 0]',
  },
  latency: {
    ...text('a time with its unit, or a range of times', '20ms..80ms', 'D[..D]'),
    group: 'SIMULATION',
    summary:
      'One-way latency of every link, such as 50ms, or a range such as 20ms..80ms from which each message draws its own [default: 0.3ms..1.5ms]',
  },
  faults: {
    ...rule<SimulateOptions['faults']>(
      (value) => value === 'swarm' || Array.isArray(value),
      '"swarm" or an array of faults',
      "'swarm'",
    ),
    ...once(NON_EMPTY, 'FILE|swarm|none'),
    unprintedValue: 'none',
    group: 'SIMULATION',
    summary:
      'Inject the faults listed in a JSON file, or use "swarm" for a random mix of faults and cluster settings in each schedule [default: none]',
  },
  allowFatalFaults: boolean,
  knobs: rule<SimulateOptions['knobs']>(
    (value) => typeof value === 'object' && value !== null,
    'an object',
    '{ slots: 1 }',
  ),
  seed: {
    ...seed,
    group: 'SIMULATION',
    summary: 'Any string; the same seed reproduces the same run [default: random]',
  },
  schedules: {
    ...integer(1, 1_000_000_000, 100),
    helpValue: 'K',
    unprintedValue: 1,
    group: 'SIMULATION',
    summary: 'Number of schedules: runs of the whole program, each with other faults [default: 1]',
  },
  pass: integer(0, 1_000, 1),
  types,
  workers: {
    ...LOCAL_RESOURCES.workers,
    isUnprinted: true,
    summary:
      'Maximum number of threads, lowered to at most 4 per core; the result is the same for any N [default: the available cores, if memory allows]',
  },
  sample: {
    ...oneOf('all'),
    group: 'SIMULATION',
    summary: 'Simulate and check the whole input, in memory [default: a part of a large input]',
  },
  keepGoing: {
    ...boolean,
    isUnprinted: true,
    group: 'SIMULATION',
    summary: 'Continue after a schedule fails, and count the failures by check',
  },
  shrink: {
    ...boolean,
    isNegated: true,
    isUnprinted: true,
    group: 'DEBUGGING',
    summary: 'Do not minimize (shrink) a failing schedule',
  },
  memo: {
    ...boolean,
    isNegated: true,
    group: 'DEBUGGING',
    summary: "Run the program's code for every attempt instead of caching task results",
  },
  checkDeterminism: {
    ...boolean,
    group: 'DEBUGGING',
    summary: 'Run the schedule twice and report the first event that differs',
  },
  taskTimeoutMs: integer(1, 1_000_000_000, 60_000),
  ...CONTROL,
  jobOutput,
} satisfies TableFor<SimulateOptions>;

/** The flags that control what `sim` and `replay` report about a schedule. */
const REPORTING = {
  checks: {
    ...boolean,
    isUnprinted: true,
    group: 'DEBUGGING',
    summary: 'List every check by name',
  },
  trace: {
    ...newFile,
    group: 'DEBUGGING',
    summary:
      "Write the schedule's events as JSON Lines, or as a Perfetto trace if FILE ends in .json",
  },
  report: {
    ...newFile,
    group: 'DEBUGGING',
    summary: 'Write an interactive HTML report of the schedule',
  },
} satisfies OptionTable;

export const SIM_COMMAND = {
  ...SIMULATE,
  output: {
    ...newFile,
    helpValue: 'DIR',
    group: 'OUTPUT',
    summary: 'Write the part files to this new directory. A large input needs --sample all',
  },
  compress: { ...compress, isUnprinted: true },
  ...REPORTING,
} satisfies OptionTable;

export const REPLAY_COMMAND = {
  input: inputFlag('New location of the input, if it has moved'),
  recursive: SETTINGS.recursive,
  files: SETTINGS.files,
  env: SETTINGS.env,
  nameNode,
  anyway: {
    ...boolean,
    summary:
      'Replay even if Lisping, the program, or a file given with --input or --file has changed',
  },
  asTest: {
    ...newFile,
    group: 'DEBUGGING',
    summary: 'Write the schedule to this new file as a vitest regression test',
  },
  ...REPORTING,
} satisfies OptionTable;
