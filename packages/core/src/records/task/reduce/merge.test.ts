import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { runRecords } from '../../../../test/records/support/run-records.ts';
import { sortableInt } from '../../codec/sortable-int.ts';
import { count } from '../../fold/count.ts';
import type { Emit } from '../../job/functions.ts';
import { job } from '../../job/job.ts';

const counting = job({
  key: sortableInt(),
  source: [0],
  map(n, emit) {
    emit(n, 1);
  },
  reduce(n, values, emit) {
    emit(n, count(values));
  },
});

test('merges any number of segments of any length into sorted, distinct groups', async () => {
  const segment = fc.array(fc.nat(60), { maxLength: 12, size: 'max' });
  await fc.assert(
    fc.property(fc.array(segment, { maxLength: 30, size: 'max' }), (inputs) => {
      const counts = new Map<number, number>();
      for (const n of inputs.flat()) counts.set(n, (counts.get(n) ?? 0) + 1);
      const expected = [...counts]
        .sort(([a], [b]) => a - b)
        .map(([n, times]) => `${n}\t${times}\n`)
        .join('');
      expect(runRecords(counting, inputs).parts).toEqual([expected]);
    }),
    { numRuns: caseCount(300, { quick: 30 }) },
  );
});

test.each([false, true])(
  'groups keys around the length of a prefix, with sortValues %s',
  async (sortValues) => {
    const grouping = job({
      sortValues,
      map: (line: string, emit: Emit<string, string>) => emit(line.slice(1), line.slice(0, 1)),
      reduce: (key, values, emit) => emit(key, count(values)),
    });
    const line = fc
      .tuple(
        fc.constantFrom('a', 'z'),
        fc.integer({ min: 0, max: 13 }),
        fc.stringMatching(/^[ka]{0,2}$/),
      )
      .map(([value, length, tail]) => value + 'k'.repeat(length) + tail);
    await fc.assert(
      fc.property(
        fc.array(fc.array(line, { maxLength: 40, size: 'max' }), { maxLength: 4 }),
        (inputs) => {
          const keys = inputs.flat().map((each) => each.slice(1));
          const expected = [...new Set(keys)]
            .sort()
            .map((key) => `${key}\t${keys.filter((each) => each === key).length}\n`);
          expect(runRecords(grouping, inputs).parts).toEqual([expected.join('')]);
        },
      ),
    );
  },
);
