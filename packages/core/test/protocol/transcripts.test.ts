// Replays the golden transcripts in ../testdata against the real state machines. To re-record them:
//   REWRITE=1 npx vitest run packages/core/test/protocol/transcripts.test.ts
// Review the resulting diff, because it shows a change in the protocol's behavior.
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { replayTranscript } from './support/transcript/replay.ts';

const directory = fileURLToPath(new URL('../../testdata/protocol', import.meta.url));
const protocolDoc = fileURLToPath(
  new URL('../../../../docs/internals/protocol.md', import.meta.url),
);
const names = readdirSync(directory).filter((name) => name.endsWith('.txt'));
const isRewriting = process.env['REWRITE'] === '1';

describe('golden transcripts', () => {
  test.each(names)('%s', (name) => {
    const path = join(directory, name);
    const recorded = readFileSync(path, 'utf8');
    const replayed = replayTranscript(recorded);
    if (isRewriting) writeFileSync(path, replayed);
    else expect(replayed).toBe(recorded);
  });

  test('docs/internals/protocol.md links to every transcript', () => {
    const text = readFileSync(protocolDoc, 'utf8');
    expect(names.filter((name) => !text.includes(`testdata/protocol/${name}`))).toEqual([]);
  });
});

describe('replayTranscript', () => {
  test('requires an introductory comment', () => {
    expect(() => replayTranscript('cluster replicas=1\n')).toThrow('must start with a comment');
  });

  test('rejects an unknown command', () => {
    expect(() => replayTranscript('# Title.\n\nclutser replicas=1\n')).toThrow('Transcript failed');
  });

  test('fails on an unmet expectation', () => {
    const transcript = '# Title.\n\ncluster replicas=1\nexpect no replica-joined\n';
    expect(() => replayTranscript(transcript)).toThrow('Transcript failed');
  });
});
