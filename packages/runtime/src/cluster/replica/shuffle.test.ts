// Map outputs from their commit to a reducer's file, over real files and TLS.
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { crc32 } from 'node:zlib';
import {
  effectId,
  epoch,
  incarnation,
  jobId,
  nodeId,
  type AttemptId,
  type Fetch,
  type LocalMapOutput,
  type MapOutputLocation,
} from '@lisping/core/protocol';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { HttpClient } from '../transport/http.ts';
import { createLogger } from '../transport/log.ts';
import { createSecretIfMissing, readSecret } from '../transport/secret.ts';
import { startServer } from '../transport/server.ts';
import { MapOutputs } from './map-outputs.ts';
import { FetchedSegments, segmentsRoute } from './shuffle.ts';
import { InvalidResultError } from './task-process.ts';
import { attemptKey } from './workspace.ts';

const [SOURCE, READER] = [nodeId(7), nodeId(8)];
let root: string;
let outputs: MapOutputs;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'lisping-test-'));
  outputs = new MapOutputs(join(root, 'outputs'));
});
afterEach(() => rmSync(root, { recursive: true }));

function attemptOf(task: number): AttemptId {
  return { job: jobId('job'), kind: 'map', task, epoch: epoch(1), number: 0 };
}

function pathOf(task: number): string {
  return join(root, 'outputs', attemptKey(attemptOf(task)));
}

/** Each text is a segment with two runs, and the second one comes first in the file. */
function commitFile(path: string, task: number, texts: string[]): Promise<LocalMapOutput> {
  const segments = texts.map((text, partition) => {
    const offset = texts.slice(0, partition).join('').length;
    const half = text.length >> 1;
    const runs = [
      { offset: offset + half, length: text.length - half },
      { offset, length: half },
    ];
    return {
      runs: runs.filter(({ length }) => length > 0),
      checksum: crc32(text.slice(half) + text.slice(0, half)),
    };
  });
  return outputs.commit(path, { attempt: attemptOf(task), counters: { n: task }, segments });
}

function commit(task: number, texts: string[]): Promise<LocalMapOutput> {
  writeFileSync(join(root, 'data'), texts.join(''));
  return commitFile(join(root, 'data'), task, texts);
}

function edit(path: string, from: string, to: string): void {
  writeFileSync(path, readFileSync(path, 'latin1').replace(from, to), 'latin1');
}

test('a restart recovers complete outputs, and deletes the others', async () => {
  const intact = await commit(0, ['ab', '', 'cde']);
  for (const task of [1, 2, 3]) await commit(task, ['ab', '', 'cde']);
  truncateSync(pathOf(1), 20);
  edit(pathOf(2), '"n":2', '"n":9');
  edit(pathOf(3), 'cde', 'cd');
  writeFileSync(pathOf(4), '');
  writeFileSync(pathOf(5), readFileSync(pathOf(0)));
  expect(await new MapOutputs(join(root, 'outputs')).recover()).toEqual([intact]);
  expect(readdirSync(join(root, 'outputs'))).toEqual([attemptKey(attemptOf(0))]);
});

test('a restart deletes an output that is cut at any length', async () => {
  await commit(0, ['ab', 'c']);
  const data = readFileSync(pathOf(0));
  for (let length = 0; length < data.length; length++) {
    writeFileSync(pathOf(0), data.subarray(0, length));
    expect(await new MapOutputs(join(root, 'outputs')).recover(), `${length} bytes`).toEqual([]);
  }
  expect(readdirSync(join(root, 'outputs'))).toEqual([]);
});

test('runs of another length than the index says are not committed', async () => {
  writeFileSync(join(root, 'data'), 'abc');
  await expect(commitFile(join(root, 'data'), 0, ['ab'])).rejects.toThrow(InvalidResultError);
  expect(await outputs.recover()).toEqual([]);
});

/** Serves `outputs` as SOURCE, and fetches partition 1 of `maps` into `fetched`. */
async function fetchFrom(
  from: Fetch['from'],
  self: Fetch['from'],
  maps: readonly LocalMapOutput[],
  fetched: FetchedSegments,
): Promise<[statuses: string[], locations: MapOutputLocation[]]> {
  createSecretIfMissing(join(root, 'key'));
  const secret = readSecret(join(root, 'key'));
  const log = createLogger({ json: false, level: 'silent' });
  const server = await startServer({
    listen: '127.0.0.1:0',
    secret,
    log,
    routes: [segmentsRoute(SOURCE, outputs)],
  });
  const http = new HttpClient(secret);
  onTestFinished(() => server.close().then(() => http.close()));
  const { address: endpoint } = server;
  const locations = maps.map(({ attempt, checksums, lengths }) => ({
    map: attempt.task,
    version: 0,
    source: from,
    sourceIncarnation: incarnation(1),
    endpoint,
    attempt,
    checksum: checksums[1]!,
    length: lengths[1]!,
  }));
  const attempt = { ...attemptOf(1), kind: 'reduce' } as const;
  const effect: Fetch = {
    kind: 'fetch',
    effect: effectId(1),
    attempt,
    from,
    endpoint,
    partition: 1,
    locations,
  };
  return [
    await fetched.fetch(effect, { self, outputs, http }, new AbortController().signal),
    locations,
  ];
}

describe.each([
  ['another replica', READER],
  ['the same replica', SOURCE],
])('a fetch from %s', (_name, self) => {
  test('verifies each segment, and stores the intact ones in one file', async () => {
    const texts = ['one', 'flipped', 'discarded', 'truncated', 'longer', '', 'x'.repeat(700_000)];
    const maps = [];
    for (const [task, text] of texts.entries()) maps.push(await commit(task, ['zero', text]));
    edit(pathOf(1), 'flipped', 'flopped');
    await outputs.discard(attemptOf(2));
    truncateSync(pathOf(3), 6);
    await commit(4, ['zero', 'much longer']);
    const fetched = new FetchedSegments(join(root, 'fetched'));
    const [statuses, locations] = await fetchFrom(SOURCE, self, maps, fetched);
    expect(statuses).toEqual(['ok', 'corrupt', 'missing', 'missing', 'corrupt', 'ok', 'ok']);
    const { path, segments } = fetched.select([6, 0, 5].map((map) => locations[map]!));
    const stored = readFileSync(path, 'utf8');
    expect(
      segments.map(({ runs }) =>
        runs.map(({ offset, length }) => stored.slice(offset, offset + length)),
      ),
    ).toEqual([['x'.repeat(350_000), 'x'.repeat(350_000)], ['ne', 'o'], []]);
  });
});

test('an intact segment that arrives damaged is a failed transfer, and not corrupt', async () => {
  const maps = [await commit(0, ['zero', 'intact'])];
  const encode = (...numbers: number[]) => Buffer.from(new Float64Array(numbers).buffer);
  const response = Readable.from([
    encode(1, 6),
    Buffer.from('antact'),
    encode(maps[0]!.checksums[1]!),
  ]);
  const spy = vi.spyOn(HttpClient.prototype, 'request');
  spy.mockResolvedValue(response as IncomingMessage);
  onTestFinished(() => spy.mockRestore());
  const fetching = fetchFrom(SOURCE, READER, maps, new FetchedSegments(join(root, 'fetched')));
  await expect(fetching).rejects.toThrow('a segment was damaged in the transfer');
});

test("a replica that has taken over another's address does not answer for it", async () => {
  const maps = [await commit(0, ['zero', 'one'])];
  const fetching = fetchFrom(nodeId(9), READER, maps, new FetchedSegments(join(root, 'fetched')));
  await expect(fetching).rejects.toThrow('belongs to another replica');
});
