// Validates the plan that a client has sent. The primary never runs user code, and never reads the
// input.
import { rangesOf, splitLength, toLispingError } from '@lisping/core';
import { checkJobLimits, type EffectResult, type JobSpec } from '@lisping/core/protocol';
import * as v from 'valibot';
import {
  allFilesOf,
  checkTaskCounts,
  decodeManifest,
  tooLargeError,
  type Manifest,
} from '../manifest.ts';
import { sha256Schema } from '../transport/primary-api.ts';
import { badRequest } from '../transport/server.ts';
import { missingError } from './files.ts';
import type { Stores } from './retention.ts';

const MANIFEST_BYTES_MAX = 64 * 1024 * 1024;

/** Performs the effect `plan`, and renews the retention of the job's files. Never rejects. */
export async function planJob(
  spec: JobSpec,
  stores: Stores,
  version: string,
): Promise<EffectResult> {
  try {
    checkJobLimits(spec);
    const { files, splits } = await checkFiles(spec, stores, version);
    checkTaskCounts(splits.length, spec.reduces);
    if (
      !splits
        .flatMap(rangesOf)
        .every(({ file, start, length }) => start + length <= (files[file]?.size ?? -1))
    )
      throw badRequest("a split is not in the job's input");
    // The manifest fixes the content of every file, so a split needs no fingerprint of its own.
    const planned = splits.map((split) => ({
      file: split.file,
      start: split.start,
      length: splitLength(split),
      identity: 0,
    }));
    return { kind: 'planned', plan: { ...spec, splits: planned } };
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
    if (source.kind === 'url' || source.kind === 'none') continue;
    const stored = source.kind === 'blob' ? blobs.locate(source.sha256) : outputs.locate(source);
    if (stored?.length !== size) throw missingError(`the input ${path.slice(0, 1000)}`);
  }
  return manifest;
}
