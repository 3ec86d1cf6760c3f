// Commits an output directory in S3, which has no rename (ADR 52). Tasks upload their files to the
// final keys without completing the uploads. The commit completes them, and writes _SUCCESS last.
// From setup to commit, the object _STARTED claims the directory. It holds the id of its owner.
import { randomUUID } from 'node:crypto';
import { errorCode, LispingError } from '@lisping/core';
import { assertReplaceable, CLAIM, createdMeanwhileError, inParallel } from '@lisping/io';
import type { FileSystem, OutputCommitter } from '@lisping/io';
import { CONCURRENCY, type Bucket, type PendingUpload, type UploadId } from './bucket.ts';

export interface S3Committer extends OutputCommitter {
  /** Adds a file that a task's successful attempt has uploaded itself. */
  addUpload(upload: PendingUpload): void;
}

interface CommitterOptions {
  readonly bucket: Bucket;
  /** The same bucket as a file system. */
  readonly files: FileSystem;
  /** The start of the keys in the directory. */
  readonly prefix: string;
  readonly overwrite: boolean | null;
}

/** Implements `FileSystem.committer`. */
export async function s3Committer(options: CommitterOptions): Promise<S3Committer> {
  const { bucket, files, prefix, overwrite } = options;
  const { client } = bucket;
  const location = client.locationOf(prefix.slice(0, -1));
  if (prefix === '') {
    throw new LispingError('LISPING_E_USAGE', `The output ${location} is a whole bucket`, {
      hint: `Name a directory in it, such as ${location}out.`,
    });
  }
  const [claim, success, id] = [prefix + CLAIM, `${prefix}_SUCCESS`, randomUUID()];
  const uploads: PendingUpload[] = [];
  let stage: 'new' | 'claiming' | 'staging' | 'publishing' | 'ended' = 'new';

  const abort = (all: readonly UploadId[]): Promise<unknown> =>
    inParallel(CONCURRENCY, all, (upload) => bucket.abort(upload));
  const holdsClaim = async (): Promise<boolean> =>
    (await client.send({ method: 'GET', key: claim, accept: [404] })).text === id;
  const assertClaim = async (): Promise<void> => {
    if (await holdsClaim()) return;
    const message = `Another job has taken over the output directory ${location}`;
    throw new LispingError('LISPING_E_OUTPUT_TAKEN', message);
  };
  /** Returns the keys in the directory, except the claim and markers of directories. */
  const contents = async (): Promise<string[]> =>
    (await bucket.list(prefix, 'deep')).objects
      .map(({ key }) => key)
      .filter((key) => key !== claim && !key.endsWith('/'));
  /**
   * Aborts the uploads of killed clients and of failed attempts, which are invisible but billed. The
   * claim is checked after the listing, so none of them belongs to a later owner.
   */
  const sweep = async (): Promise<void> => {
    const pending = await bucket.listUploads(prefix);
    await assertClaim();
    await abort(pending.filter(({ key }) => /\/part-\d+[^/]*$/.test(key)));
  };
  const claimedError = (): LispingError =>
    new LispingError(
      'LISPING_E_OUTPUT_EXISTS',
      `Output directory ${location} is claimed by a job that is running or was killed`,
      {
        hint: `If no job is writing to it, ${overwrite === null ? 'delete it' : 'pass `--overwrite` to replace it'}. Otherwise, choose another directory.`,
      },
    );

  await assertReplaceable(files, location, overwrite).catch(async (error: unknown) => {
    const exists = overwrite !== true && errorCode(error) === 'LISPING_E_OUTPUT_EXISTS';
    throw exists && (await bucket.head(claim)) !== null ? claimedError() : error;
  });
  return {
    workspace: location,
    staging: location,
    addUpload: (upload) => void uploads.push(upload),

    async setupJob() {
      stage = 'claiming';
      const headers = overwrite === true ? {} : { 'if-none-match': '*' };
      const body = Buffer.from(id);
      await client.send({ method: 'PUT', key: claim, headers, body, accept: [412] });
      // Status 412 does not prove that another job holds the claim: a retry of our own PUT gets it too.
      if (!(await holdsClaim())) throw claimedError();
      // Another job may have committed, and released its claim, since the directory was examined.
      if (overwrite !== true && (await contents()).length > 0)
        throw createdMeanwhileError(location);
      await sweep();
      stage = 'staging';
    },

    async commitTask(added) {
      for (const { name, content } of added)
        uploads.push(await bucket.upload(prefix + name, content));
    },

    async commitJob() {
      const old = await contents();
      await assertClaim();
      if (old.length > 0) {
        if (overwrite !== true) throw createdMeanwhileError(location);
        await assertReplaceable(files, location, overwrite);
        await bucket.delete(success);
        await bucket.deleteAll(prefix, old);
      }
      stage = 'publishing';
      await inParallel(CONCURRENCY, uploads, (upload) => bucket.complete(upload, false));
      await assertClaim();
      await client.send({ method: 'PUT', key: success, body: new Uint8Array(0) });
      stage = 'ended';
      // The output is complete, so a failure to clean up must not fail the job.
      await sweep()
        .then(() => bucket.delete(claim))
        .catch(() => undefined);
    },

    async abortJob() {
      const reached = stage;
      stage = 'ended';
      if (reached === 'new' || reached === 'ended') return;
      try {
        await abort(uploads);
        // If the claim is lost, the directory is the new owner's to clean up.
        await (reached === 'claiming' ? assertClaim() : sweep());
        if (reached === 'publishing') {
          await bucket.delete(success);
          await inParallel(CONCURRENCY, uploads, async ({ key, token }) => {
            if ((await bucket.head(key))?.token === token) await bucket.delete(key);
          });
        }
        // The claim marks what remains of an earlier output, so that --overwrite accepts it again.
        const left = overwrite === true ? await contents() : [];
        if (left.length === 0 || left.includes(success)) await bucket.delete(claim);
      } catch {
        // The next job with --overwrite cleans up.
      }
    },
  };
}
