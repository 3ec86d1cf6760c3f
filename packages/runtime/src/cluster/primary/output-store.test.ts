// Tests the output store against the semantics of `StoreOperation`.
import { readdirSync, readFileSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { jobId } from '@lisping/core/protocol';
import { expect, test } from 'vitest';
import { identityOf } from '../part-identity.ts';
import {
  attemptOf,
  createStores,
  digestOf,
  streamOf,
} from '../../../test/cluster/support/fixtures.ts';
import { attemptFileName } from '../transport/primary-api.ts';

const job = jobId('job');

function createStore() {
  const { outputs, staging } = createStores();
  return {
    outputs,
    staging,
    perform: (
      kind: `make-${'output' | 'temporary' | 'success'}` | `delete-${'output' | 'temporary'}`,
    ) => outputs.perform({ kind, output: job, job, parts: 1 }),
    /** Uploads the part `text` with the captured pairs `pairs`. */
    upload: (number: number, text: string, body = streamOf(`${text}pa`, 'irs')) => {
      const upload = { part: { ...digestOf(text), records: 1 }, results: digestOf('pairs') };
      return outputs.upload(job, attemptFileName(attemptOf(job, number)), upload, body);
    },
    publish: (number: number, text: string) => {
      const [attempt, part] = [attemptOf(job, number), identityOf(digestOf(text))];
      return outputs.perform({ kind: 'publish', output: job, attempt, part });
    },
  };
}

async function createPreparedStore() {
  const store = createStore();
  await store.perform('make-output');
  await store.perform('make-temporary');
  return store;
}

test('commits a job although every operation is repeated, and shows it only then', async () => {
  const { outputs, perform, upload, publish } = createStore();
  const twice = async (step: () => Promise<string>): Promise<void> =>
    expect([await step(), await step()]).toEqual(['ok', 'ok']);
  await twice(() => perform('make-output'));
  await twice(() => perform('make-temporary'));
  await twice(() => upload(0, 'a\t1\n'));
  await twice(() => publish(0, 'a\t1\n'));
  expect(outputs.list(job)).toBeNull();
  expect(outputs.locate({ kind: 'part', job, name: 'part-00000', sha256: '' })).toBeNull();
  await twice(() => perform('make-success'));
  await twice(() => perform('delete-temporary'));

  const part = { name: 'part-00000', ...digestOf('a\t1\n'), records: 1 };
  expect(outputs.list(job)).toEqual([{ part, results: digestOf('pairs') }]);
  const contents = (['part', 'results'] as const).map((kind) => {
    const { path, start, length } = outputs.locate({ kind, job, ...part })!;
    return readFileSync(path).toString('utf8', start, start + length);
  });
  expect(contents).toEqual(['a\t1\n', 'pairs']);
  const other = { kind: 'part', job, name: part.name, ...digestOf('b\t1\n') } as const;
  expect(() => outputs.locate(other)).toThrow('is corrupt');
  await twice(() => perform('delete-output'));
  expect(readdirSync(outputs.directory)).toEqual([]);
});

test('a part that is cut at any length is corrupt', async () => {
  const { outputs, perform, upload, publish } = await createPreparedStore();
  await upload(0, 'a');
  await publish(0, 'a');
  await perform('make-success');
  const path = join(outputs.directory, job, 'part-00000');
  for (let length = statSync(path).size - 1; length >= 0; length--) {
    truncateSync(path, length);
    expect(() => outputs.list(job), `${length} bytes`).toThrow('is corrupt');
  }
  expect(await publish(0, 'a')).toBe('taken');
});

test('does not publish an upload that was cut', async () => {
  const { outputs, upload, publish } = await createPreparedStore();
  await upload(0, 'a');
  const path = join(outputs.directory, job, '_temporary', attemptFileName(attemptOf(job)));
  truncateSync(path, statSync(path).size - 1);
  expect(await publish(0, 'a')).toBe('no-source');
});

test('refuses to write _SUCCESS while a part is missing', async () => {
  const { outputs, perform } = await createPreparedStore();
  expect(await perform('make-success')).toBe('no-source');
  expect(outputs.list(job)).toBeNull();
});

test('never creates a parent directory', async () => {
  const { outputs, perform, upload, publish } = createStore();
  expect(await perform('make-temporary')).toBe('no-parent');
  expect(await upload(0, 'a')).toBe('no-parent');
  expect(await publish(0, 'a')).toBe('no-parent');
  expect(await perform('make-success')).toBe('no-parent');
  expect(await perform('delete-temporary')).toBe('ok');
  expect(readdirSync(outputs.directory)).toEqual([]);
});

test('publishes only the committed bytes, and never overwrites a part', async () => {
  const { upload, publish } = await createPreparedStore();
  expect(await publish(0, 'a')).toBe('no-source');
  await upload(0, 'a');
  await upload(1, 'b');
  expect(await publish(1, 'a')).toBe('no-source');
  expect(await publish(0, 'a')).toBe('ok');
  expect(await publish(1, 'b')).toBe('taken');
});

test.each(['bpairs', 'apairz', 'apair', 'apairs!'])(
  'refuses the corrupt upload %s, and keeps the intact one',
  async (body) => {
    const { staging, upload, publish } = await createPreparedStore();
    await upload(0, 'a');
    await expect(upload(0, 'a', streamOf(body))).rejects.toThrow('does not match');
    expect(readdirSync(staging)).toEqual([]);
    expect(await publish(0, 'a')).toBe('ok');
  },
);

test('leaves nothing of an upload that ends after the job', async () => {
  const { outputs, staging, perform, upload } = await createPreparedStore();
  async function* slowBody(): AsyncGenerator<Uint8Array> {
    await perform('delete-output');
    yield Buffer.from('apairs');
  }
  expect(await upload(0, 'a', slowBody())).toBe('no-parent');
  expect([...readdirSync(outputs.directory), ...readdirSync(staging)]).toEqual([]);
});
