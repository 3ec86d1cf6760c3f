// The ring buffer through which a thread receives the bytes of a file.
import { caseCount } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createRingMemory, ringReader, ringWriter } from './byte-ring.ts';

const SIZES = fc.array(fc.integer({ min: 1, max: 3 * 1024 * 1024 }), {
  minLength: 1,
  maxLength: 12,
});
const INT32_MAX = 2 ** 31 - 1;

test('preserves bytes across wraparound and counter overflow, and wakes a blocked writer', async () => {
  await fc.assert(
    fc.property(
      SIZES,
      SIZES,
      fc.integer({ min: -INT32_MAX, max: INT32_MAX }),
      (writes, takes, from) => {
        const memory = createRingMemory();
        new Int32Array(memory.control).fill(from, 0, 2); // start the counters anywhere
        const [writer, reader] = [ringWriter(memory), ringReader(memory)];
        const given = numbered(writes.reduce((sum, size) => sum + size, 0));
        const got = new Uint8Array(given.length);
        let [written, taken, isWaiting] = [0, 0, false];
        for (let turn = 0; taken < given.length; turn++) {
          if (!isWaiting && written < given.length) {
            const chunk = given.subarray(written, written + (writes[turn % writes.length] ?? 1));
            const count = writer.write(chunk);
            written += count;
            isWaiting = count < chunk.length;
          }
          taken += reader.take(got.subarray(taken, taken + (takes[turn % takes.length] ?? 1)));
          if (reader.shouldWakeWriter()) {
            expect(isWaiting).toBe(true);
            isWaiting = false;
          }
        }
        expect(Buffer.compare(got, given)).toBe(0);
      },
    ),
    { numRuns: caseCount(60, { quick: 3 }) },
  );
});

test('changes the sequence number on a write, but not on a read', () => {
  const memory = createRingMemory();
  const [writer, reader] = [ringWriter(memory), ringReader(memory)];
  const before = reader.sequence();
  expect(reader.take(new Uint8Array(9))).toBe(0);
  expect(reader.sequence()).toBe(before);
  writer.write(new Uint8Array(1));
  expect(reader.sequence()).not.toBe(before);
  reader.wait(before); // returns at once
});

test('is empty after a reset', () => {
  const memory = createRingMemory();
  const [writer, reader] = [ringWriter(memory), ringReader(memory)];
  writer.write(new Uint8Array(64 * 1024 * 1024));
  writer.reset();
  expect(reader.take(new Uint8Array(9))).toBe(0);
  expect(reader.shouldWakeWriter()).toBe(false);
});

function numbered(length: number): Uint8Array {
  const period = Uint8Array.from({ length: 251 }, (_, at) => at);
  return Buffer.alloc(length, period);
}
