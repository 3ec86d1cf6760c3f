// Temporary directories, stores and jobs for the tests of the primary.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { sha256Of } from '@lisping/runtime/bundle';
import { epoch, jobId, type AttemptId, type JobSpec } from '@lisping/core/protocol';
import { onTestFinished } from 'vitest';
import { identityOf } from '../../../src/cluster/part-identity.ts';
import { encodeManifest, type Manifest } from '../../../src/cluster/manifest.ts';
import { BlobStore } from '../../../src/cluster/primary/blob-store.ts';
import { OutputStore } from '../../../src/cluster/primary/output-store.ts';
import type { Stores } from '../../../src/cluster/primary/retention.ts';
import { createLogger } from '../../../src/cluster/transport/log.ts';
import { attemptFileName, type Digest } from '../../../src/cluster/transport/primary-api.ts';

export const VERSION = '1.0.0';

/** Creates a directory that is deleted when the test ends. */
export function temporaryDirectory(): string {
  const path = mkdtempSync(join(tmpdir(), 'lisping-test-'));
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

export function createStores(): Stores & { readonly staging: string } {
  const root = temporaryDirectory();
  const folder = (name: string): string => mkdirSync(join(root, name), { recursive: true })!;
  const staging = folder('staging');
  const log = createLogger({ json: true, level: 'silent' });
  const outputs = new OutputStore(folder('jobs'), staging, log);
  return { blobs: new BlobStore(folder('blobs'), staging, log), outputs, staging };
}

export function digestOf(text: string): Digest {
  return { bytes: Buffer.byteLength(text), sha256: sha256Of(text) };
}

export function streamOf(...chunks: (string | Buffer)[]): AsyncIterable<Uint8Array> {
  return Readable.from(chunks.map((chunk) => Buffer.from(chunk)));
}

export function attemptOf(job: string, number = 0): AttemptId {
  return { job: jobId(job), kind: 'reduce', task: 0, epoch: epoch(1), number };
}

/** Stores a blob and returns its name. */
export async function putBlob({ blobs }: Stores, data: string | Buffer): Promise<string> {
  await blobs.put(sha256Of(data), streamOf(data));
  return sha256Of(data);
}

/** Stores the output of a job that has succeeded, with one part. */
export async function putOutput({ outputs }: Stores, name: string, text: string): Promise<void> {
  const [job, attempt] = [jobId(name), attemptOf(name)];
  const part = { ...digestOf(text), records: 1 };
  await outputs.perform({ kind: 'make-output', output: job, job });
  await outputs.perform({ kind: 'make-temporary', output: job, job });
  await outputs.upload(job, attemptFileName(attempt), { part, results: null }, streamOf(text));
  await outputs.perform({ kind: 'publish', output: job, attempt, part: identityOf(part) });
  await outputs.perform({ kind: 'make-success', output: job, job, parts: 1 });
}

export const EMPTY_MANIFEST: Manifest = {
  version: VERSION,
  files: [],
  splits: [],
  sideFiles: [],
  environment: { passed: { TZ: 'UTC' }, unpassed: [] },
  capturesResults: false,
  fileSystems: {},
};

/** Stores a job's code and manifest, and returns the job. */
export async function putJob(stores: Stores, manifest: Partial<Manifest>): Promise<JobSpec> {
  return {
    job: jobId('job'),
    name: 'job',
    input: await putBlob(stores, encodeManifest({ ...EMPTY_MANIFEST, ...manifest })),
    code: await putBlob(stores, 'code'),
    output: 'job',
    splitBytes: 0,
    reduces: 1,
    pass: 0,
    parameters: {},
  };
}
