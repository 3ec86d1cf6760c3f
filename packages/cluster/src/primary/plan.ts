// Plans a job from its manifest. The primary never runs user code, and never reads the input.
import { BLOCK_BYTES_DEFAULT, compressionOf, formatCount, toLispingError } from '@lisping/core';
import { checkJobLimits, LispingError, planSplits } from '@lisping/core';
import type { EffectResult, JobSpec, Split } from '@lisping/core';
import * as v from 'valibot';
import { allFilesOf, decodeManifest, type Manifest } from '../manifest.ts';
import { sha256Schema } from '../transport/primary-api.ts';
import { badRequest } from '../transport/server.ts';
import { missingError } from './files.ts';
import type { Stores } from './retention.ts';

// These limits keep one job from exhausting the primary's memory. Part names have five digits.
const MANIFEST_BYTES_MAX = 64 * 1024 * 1024;
const TASKS_MAX = 100_000;
/** The primary keeps a checksum and a length for each pair of a map task and a reduce task. */
const SEGMENTS_MAX = 10_000_000;

/** Performs the effect `plan`, and renews the retention of the job's files. Never rejects. */
export async function planJob(
  spec: JobSpec,
  stores: Stores,
  version: string,
): Promise<EffectResult> {
  try {
    checkJobLimits(spec);
    const splits = splitsOf(spec, await checkFiles(spec, stores, version));
    // The manifest fixes the content of every file, so a split needs no fingerprint of its own.
    const plan = { ...spec, splits: splits.map((split) => ({ ...split, identity: 0 })) };
    return { kind: 'planned', plan };
  } catch (cause) {
    const { code, message, hint } = toLispingError(cause);
    return { kind: 'plan-failed', error: { code, message, hint } };
  }
}

/** Returns the manifest, having checked that the primary has everything that the job needs. */
async function checkFiles(
  spec: JobSpec,
  { blobs, outputs }: Stores,
  version: string,
): Promise<Manifest> {
  if (
    spec.output !== spec.job ||
    !v.is(sha256Schema, spec.input) ||
    !v.is(sha256Schema, spec.code)
  ) {
    throw badRequest("malformed name of the job's code, input or output");
  }
  if (blobs.locate(spec.code) === null) throw missingError("the job's code");
  const manifestBytes = blobs.locate(spec.input)?.length;
  if (manifestBytes === undefined) throw missingError("the job's list of input files");
  if (manifestBytes > MANIFEST_BYTES_MAX) {
    throw tooLargeError('it has too many input files', 'Merge small files.');
  }
  const manifest = decodeManifest(await blobs.read(spec.input), version);
  for (const { path, size, source } of allFilesOf(manifest)) {
    if (source.kind === 'url') continue;
    const stored = source.kind === 'blob' ? blobs.locate(source.sha256) : outputs.locate(source);
    if (stored?.length !== size) throw missingError(`the input ${path.slice(0, 1000)}`);
  }
  return manifest;
}

function splitsOf({ splitBytes, reduces }: JobSpec, manifest: Manifest): Split[] {
  const { files, isSplittable, hasSource } = manifest;
  const checkSize = (maps: number): void => {
    if (maps <= TASKS_MAX && maps * reduces <= SEGMENTS_MAX) return;
    throw tooLargeError(
      `${formatCount(maps)} map tasks and ${formatCount(reduces)} reduce tasks`,
      'Raise --split-bytes or lower --reduces, or run the job on Hadoop.',
    );
  };
  // Check a lower bound first, because the splits themselves may not fit in memory.
  let atLeast = 0;
  for (const { path, size, blockSize = BLOCK_BYTES_DEFAULT } of files) {
    const canSplit = isSplittable && compressionOf(path) === null;
    atLeast += canSplit ? Math.floor(size / (splitBytes || blockSize)) : 1;
  }
  checkSize(atLeast);
  const splits = hasSource
    ? [{ file: 0, start: 0, length: 0 }]
    : planSplits(files, splitBytes || null, isSplittable);
  checkSize(splits.length);
  return splits;
}

function tooLargeError(detail: string, hint: string): LispingError {
  const message = `The job is too large for a live cluster: ${detail}`;
  return new LispingError('LISPING_E_CLUSTER_LIMIT', message, { hint });
}
