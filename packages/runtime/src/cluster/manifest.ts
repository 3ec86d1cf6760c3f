// The manifest describes one pass for the cluster: its input files, where their bytes are, and
// their splits. The client uploads it as a blob, which is a file that the primary stores under its
// SHA-256. That hash is the job's `input`. The primary validates the splits, and replicas find
// their input in the manifest.
import {
  canUnpack,
  formatCount,
  isPackedBase,
  isTableColumns,
  LispingError,
  parseJson,
  BasePacker,
  unpackBase,
  type FileBase,
  type PackedBase,
  type Split,
  type TableColumn,
} from '@lisping/core';
import type { JobEnvironment } from '@lisping/runtime/host';
import type { FileSystemSettings } from '@lisping/storage/io';
import { jobIdSchema, natural } from '@lisping/core/protocol';
import * as v from 'valibot';
import { partNameSchema, sha256Schema } from './transport/primary-api.ts';

/** Where the bytes of an input file are. */
export type FileSource =
  | { readonly kind: 'blob'; readonly sha256: string }
  /** A part of an earlier pass, which is still on the primary. */
  | { readonly kind: 'part'; readonly job: string; readonly name: string; readonly sha256: string }
  /** A file that replicas read directly. `version` differs if the file has changed. */
  | { readonly kind: 'url'; readonly url: string; readonly version: string }
  /** A placeholder without bytes, for a job that generates its records with a `source` function. */
  | { readonly kind: 'none' };

export interface ManifestFile {
  /** The path that the job sees. */
  readonly path: string;
  readonly size: number;
  /** The input directory or the table in which the file was found. */
  readonly base?: FileBase;
  /** The index of the pass's input that the file belongs to. */
  readonly input?: number;
  readonly source: FileSource;
}

export interface SideFile extends ManifestFile {
  /** The suffix of the original file name, such as `.json`. */
  readonly suffix: string;
}

export interface Manifest {
  /** The client's version of Lisping, which is also that of the task runner in the job's bundle. */
  readonly version: string;
  readonly files: readonly ManifestFile[];
  readonly splits: readonly Split[];
  /** The side files, whose `path` is their name. */
  readonly sideFiles: readonly SideFile[];
  readonly environment: JobEnvironment;
  /**
   * Whether tasks also upload the pairs that they emit, for the job's `final` function or the
   * result of `run()`.
   */
  readonly capturesResults: boolean;
  /** How replicas reach the files whose source is a URL. */
  readonly fileSystems: FileSystemSettings;
}

const fileSchema = v.object({
  path: v.string(),
  size: natural,
  base: v.exactOptional(v.custom<PackedBase>(isPackedBase)),
  input: v.exactOptional(natural),
  source: v.variant('kind', [
    v.object({ kind: v.literal('blob'), sha256: sha256Schema }),
    v.object({
      kind: v.literal('part'),
      job: jobIdSchema,
      name: partNameSchema,
      sha256: sha256Schema,
    }),
    v.object({ kind: v.literal('url'), url: v.string(), version: v.string() }),
    v.object({ kind: v.literal('none') }),
  ]),
});

const rangeSchema = v.object({ file: natural, start: natural, length: natural });

const manifestSchema = v.object({
  version: v.string(),
  tables: v.optional(v.array(v.custom<readonly TableColumn[]>(isTableColumns))),
  files: v.array(fileSchema),
  splits: v.array(
    v.object({ ...rangeSchema.entries, rest: v.exactOptional(v.array(rangeSchema)) }),
  ),
  sideFiles: v.array(v.object({ ...v.omit(fileSchema, ['base']).entries, suffix: v.string() })),
  environment: v.object({
    passed: v.objectWithRest({ TZ: v.string() }, v.string()),
    unpassed: v.array(v.string()),
    spelled: v.optional(v.array(v.string())),
    clientFiles: v.optional(v.array(v.string())),
    zoneData: v.optional(v.string()),
    loading: v.optional(v.object({ time: v.number(), seed: v.string() })),
  }),
  capturesResults: v.boolean(),
  fileSystems: v.record(v.string(), v.record(v.string(), v.string())),
});

/** Returns the input files and the side files. */
export function allFilesOf({ files, sideFiles }: Manifest): ManifestFile[] {
  return [...files, ...sideFiles];
}

// These limits keep one job from exhausting the primary's memory. Part names have five digits.
const TASKS_MAX = 100_000;
/** The primary keeps a checksum and a length for each pair of a map task and a reduce task. */
const SEGMENTS_MAX = 10_000_000;

/** @throws LISPING_E_CLUSTER_LIMIT if a pass has too many tasks. */
export function checkTaskCounts(maps: number, reduces: number): void {
  if (maps <= TASKS_MAX && maps * reduces <= SEGMENTS_MAX) return;
  throw tooLargeError(
    `${formatCount(maps)} map tasks and ${formatCount(reduces)} reduce tasks`,
    'Raise --split-bytes or lower --reduces, or run the job on Hadoop.',
  );
}

export function tooLargeError(detail: string, hint: string): LispingError {
  const message = `The job is too large for a live cluster: ${detail}`;
  return new LispingError('LISPING_E_CLUSTER_LIMIT', message, { hint });
}

export function encodeManifest(manifest: Manifest): Buffer {
  const packer = new BasePacker();
  const files = manifest.files.map((file) => packer.pack(file));
  return Buffer.from(JSON.stringify({ ...manifest, files, tables: packer.tables }));
}

/**
 * @param version - The version of Lisping that must have written it, if that matters.
 * @throws LISPING_E_CLUSTER_VERSION if another version wrote `data`, or else LISPING_E_INPUT_READ
 *   if it is not a manifest.
 */
export function decodeManifest(data: Buffer, version?: string): Manifest {
  const json = parseJson(data.toString());
  if (
    version !== undefined &&
    v.is(v.object({ version: v.string() }), json) &&
    json.version !== version
  ) {
    throw new LispingError(
      'LISPING_E_CLUSTER_VERSION',
      `The job was submitted with Lisping ${json.version.slice(0, 64)}, but the cluster runs Lisping ${version}`,
      {
        hint: "Install the cluster's version of Lisping, and run the job again, without --attach.",
      },
    );
  }
  const result = v.safeParse(manifestSchema, json, { abortEarly: true });
  if (result.success && canUnpack(result.output.files, result.output.tables)) {
    const { tables, files, ...manifest } = result.output;
    return { ...manifest, files: files.map((file) => unpackBase(file, tables)) };
  }
  throw new LispingError('LISPING_E_INPUT_READ', "The job's input manifest is malformed");
}
