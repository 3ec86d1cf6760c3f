// Tests which entries an excerpt keeps when heartbeats outnumber them.
import { expect, test } from 'vitest';
import type { Violation } from '../run.ts';
import { excerpt, type Entry } from './excerpt.ts';

function entry(at: number, text: string, category: Entry['category'], cause?: Entry): Entry {
  return { at, node: 'a', text, exactText: text, category, cause };
}

/** A heartbeat from each of 30 nodes, which takes 1 µs. */
function heartbeats(at: number): Entry[] {
  return Array.from({ length: 30 }, (_, index) => {
    const sent = entry(at, `sends beat ${at} to node-${index}`, 'traffic');
    return [sent, entry(at + 1, `receives beat ${at} at node-${index}`, 'traffic', sent)];
  }).flat();
}

/** Returns the excerpt's texts, if the entries lie between two rounds of heartbeats. */
function textsOf(...entries: Entry[]): string[] {
  const all = [...heartbeats(0), ...entries, ...heartbeats(500), entry(600, 'outputs', 'record')];
  const violation: Violation = { at: 600, name: 'check', detail: '', isLiveness: false };
  return excerpt(all, violation).map(({ text }) => text);
}

test('the messages of a call come before heartbeats that are closer to the violation', () => {
  const call = entry(100, 'calls write', 'record');
  const forwarded = entry(101, 'receives write', 'traffic', call);
  const stale = entry(102, 'receives update', 'traffic', forwarded);
  expect(textsOf(call, forwarded, stale)).toEqual(
    expect.arrayContaining(['receives write', 'receives update']),
  );
});

test.each([
  [101, false],
  [400, true],
])('a heartbeat that is sent at 100 and arrives at %i is shown: %s', (at, isShown) => {
  const sent = entry(100, 'sends beat 100 to node-0', 'traffic');
  const text = 'receives beat 100 at node-0';
  const output = entry(99, 'outputs', 'record');
  expect(textsOf(output, sent, entry(at, text, 'traffic', sent)).includes(text)).toBe(isShown);
});
