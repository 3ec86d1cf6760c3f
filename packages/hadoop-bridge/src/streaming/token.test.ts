// A token must make Hadoop's KeyFieldBasedPartitioner pick the partition that the job chose.
import { hashKey } from '@lisping/core';
import { expect, test } from 'vitest';
import { partitionToken } from './token.ts';

/** The partition that KeyFieldBasedPartitioner assigns to a field. */
const partitionOf = (token: Uint8Array, partitions: number): number =>
  (hashKey(token, 0, token.length, 0) & 0x7fffffff) % partitions;

test('every token hashes to its partition', () => {
  for (const partitions of [...Array.from({ length: 120 }, (_, i) => i + 1), 961, 962, 100_000]) {
    for (let partition = 0; partition < partitions; partition++) {
      const token = partitionToken(partition, partitions);
      if (partitionOf(token, partitions) === partition) continue;
      throw new Error(
        `Partition ${partition} of ${partitions} got the wrong token ${String(token)}`,
      );
    }
  }
});

test('tokens for 100,000 partitions are four printable bytes without separators', () => {
  for (let partition = 0; partition < 100_000; partition += 997) {
    const token = Buffer.from(partitionToken(partition, 100_000));
    expect(token.toString()).toMatch(/^[0-9:;<=>?@A-N]{4}$/);
  }
});
