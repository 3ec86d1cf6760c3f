// The content of a replay id: everything that a schedule depends on, by value or by hash.
import {
  canUnpack,
  isPackedBase,
  isTableColumns,
  LispingError,
  MAX_PARTS,
  BasePacker,
  shorten,
  unpackBase,
  type FileBase,
  type PackedBase,
  type TableColumn,
  listAllowable,
  withoutInput,
  type Allowance,
} from '@lisping/core';
import type { IdentifyingSettings } from '@lisping/runtime/driver';
import type { EvaluationConditions } from '@lisping/runtime/host';
import type { Knobs } from '@lisping/sim';
import * as v from 'valibot';

/** The path of a file as the user gave it, and the hash of its content. */
export interface HashedFile {
  readonly path: string;
  /** 16 hex digits. */
  readonly hash: string;
}

/** An input. A shrunk input exists in no file, so `content` embeds its bytes as base64. */
interface ReplayInput extends HashedFile {
  readonly content?: string | undefined;
  /** The input of the program that it belongs to, if those have names. */
  readonly name?: string | undefined;
  /** The input directory or the table in which the file was found. */
  readonly base?: FileBase | undefined;
  /**
   * Present if only the start of the file was read, with this limit. `hash` is then that of the
   * start.
   */
  readonly limit?: number | undefined;
}

/**
 * Identifies one schedule of a program, with all its passes, on one input. An absent setting has
 * its default. In `env`, only `TZ` has its value.
 */
export interface ReplayRecord extends Partial<IdentifyingSettings> {
  /** A hash of the Lisping code that determines a simulated run. */
  readonly fingerprint: string;
  /** `null` selects the built-in reference workload. */
  readonly job: HashedFile | null;
  readonly inputs: readonly ReplayInput[];
  /** The only pipeline pass to run, counted from 0. All passes run if it is absent. */
  readonly pass?: number | undefined;
  readonly replicas: number;
  /** In the syntax of `--latency`. */
  readonly latency?: string | undefined;
  /** The side files, by name. Absent if there are none. */
  readonly files?: Readonly<Record<string, HashedFile>> | undefined;
  /** Present if the job file has read the clock or drawn a random number while it was evaluated. */
  readonly loading?: EvaluationConditions;
  /** The option `allow`, which can change the records that a format gives. Absent if empty. */
  readonly allow?: readonly Allowance[];
  /** Whether task results were cached and reused. */
  readonly memo: boolean;
  /** `all` reads the whole input. */
  readonly sample?: 'all' | undefined;
  /** Present if `inputs` are only this share of the program's input. */
  readonly share?: number | undefined;
  readonly seed: string;
  readonly generator: Generator;
  /** The trace hash of the schedule over all its passes. It detects a divergent replay. */
  readonly traceHash: string;
}

type Generator =
  /** Each replica crashes with probability `rate` within the makespan of a fault-free run. */
  | {
      readonly kind: 'fail-rate';
      readonly rate: number;
      /** Microseconds, one per pass of a pipeline. */
      readonly makespans: readonly number[];
    }
  /** The same list in every pass, as in `--faults FILE`. */
  | ({ readonly kind: 'list' } & FaultList)
  /**
   * One generated list per pass. A job failure that such faults make inevitable is not a violation.
   */
  | { readonly kind: 'drawn'; readonly passes: readonly FaultList[] };

/** The simulator validates the faults again on replay. */
export interface FaultList {
  readonly faults: readonly unknown[];
  readonly knobs?: Knobs | undefined;
}

const Hash = v.pipe(v.string(), v.regex(/^[0-9a-f]{16}$/));
const NonNegative = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const Positive = v.pipe(NonNegative, v.minValue(1));
const File = v.object({ path: v.string(), hash: Hash });
// `v.base64()` overflows the stack on a few megabytes.
const Base64 = v.pipe(v.string(), v.regex(/^[A-Za-z0-9+/]*={0,2}$/));
const Input = v.object({
  ...File.entries,
  name: v.optional(v.string()),
  base: v.optional(v.custom<PackedBase>(isPackedBase)),
  limit: v.optional(Positive),
  content: v.optional(Base64),
});

const KnobsSchema = v.strictObject({
  page: v.optional(Positive),
  slots: v.optional(Positive),
  maxReplicas: v.optional(Positive),
  fetchesInFlight: v.optional(Positive),
  lease: v.optional(Positive),
  heartbeat: v.optional(Positive),
  attemptsPerTask: v.optional(Positive),
  latency: v.optional(Positive),
  jitter: v.optional(Positive),
  extraTransferTime: v.optional(NonNegative),
  roundTripsMessages: v.optional(v.literal(true)),
  secondJob: v.optional(NonNegative),
  nondeterministicMaps: v.optional(v.literal(true)),
  noInput: v.optional(v.literal(true)),
  noSpeculation: v.optional(v.literal(true)),
  livenessMode: v.optional(v.literal(true)),
  permanentPartition: v.optional(Positive),
  compaction: v.optional(v.literal(true)),
  outputExists: v.optional(v.picklist(['whole', 'part'])),
});

const List = v.object({ faults: v.array(v.unknown()), knobs: v.optional(KnobsSchema) });

const Named = v.record(v.string(), v.string());

/** The compiler requires a schema for each setting, because parsing would drop any other. */
const SETTINGS = {
  reduces: v.exactOptional(v.nullable(v.pipe(NonNegative, v.maxValue(MAX_PARTS)))),
  parts: v.exactOptional(v.pipe(Positive, v.maxValue(MAX_PARTS))),
  splitBytes: v.exactOptional(v.nullable(Positive)),
  parameters: v.exactOptional(Named),
  env: v.exactOptional(Named),
  optimize: v.exactOptional(v.boolean()),
} satisfies Record<keyof IdentifyingSettings, v.GenericSchema>;

const Packed = v.object({
  fingerprint: Hash,
  job: v.nullable(File),
  inputs: v.array(Input),
  tables: v.optional(v.array(v.custom<readonly TableColumn[]>(isTableColumns))),
  pass: v.optional(NonNegative),
  replicas: v.pipe(Positive, v.maxValue(100_000)),
  latency: v.optional(v.string()),
  ...SETTINGS,
  allow: v.exactOptional(
    v.array(v.custom<Allowance>((each) => listAllowable().includes(withoutInput(String(each))))),
  ),
  files: v.optional(v.record(v.string(), File)),
  loading: v.exactOptional(v.object({ time: NonNegative, seed: v.string() })),
  memo: v.boolean(),
  sample: v.optional(v.literal('all')),
  share: v.optional(v.pipe(v.number(), v.minValue(0), v.maxValue(1))),
  seed: v.string(),
  generator: v.variant('kind', [
    v.object({ kind: v.literal('fail-rate'), rate: v.number(), makespans: v.array(NonNegative) }),
    v.object({ kind: v.literal('list'), ...List.entries }),
    v.object({ kind: v.literal('drawn'), passes: v.array(List) }),
  ]),
  traceHash: Hash,
});

const Schema: v.GenericSchema<unknown, ReplayRecord> = v.pipe(
  Packed,
  v.check(
    ({ inputs, tables }) => canUnpack(inputs, tables),
    'An input belongs to an unknown table',
  ),
  v.transform(({ inputs, tables, ...record }) => ({
    ...record,
    inputs: inputs.map((input) => unpackBase(input, tables)),
  })),
);

/**
 * Returns a record in the form that `parseReplayRecord` takes, in which each table's columns appear
 * once.
 */
export function packRecord(record: ReplayRecord): object {
  const packer = new BasePacker();
  const inputs = record.inputs.map((input) => packer.pack(input));
  return { ...record, inputs, tables: packer.tables };
}

/** Validates knobs that a program passed. @throws LISPING_E_USAGE */
export function parseKnobs(knobs: unknown): Knobs {
  const parsed = v.safeParse(KnobsSchema, knobs);
  if (parsed.success) return parsed.output;
  const [issue] = parsed.issues;
  const message = `Invalid knob "${v.getDotPath(issue) ?? ''}": ${issue.message}`;
  throw new LispingError('LISPING_E_USAGE', message, { hint: 'Correct it, or omit it.' });
}

/** Validates parsed JSON. @throws LISPING_E_REPLAY_FORMAT */
export function parseReplayRecord(json: unknown): ReplayRecord {
  const parsed = v.safeParse(Schema, json, { abortEarly: true });
  if (parsed.success) return parsed.output;
  const [issue] = parsed.issues;
  const path = v.getDotPath(issue) ?? 'root';
  throw new LispingError(
    'LISPING_E_REPLAY_FORMAT',
    shorten(`The replay id is corrupt at ${path}: ${issue.message}`, 200),
  );
}
