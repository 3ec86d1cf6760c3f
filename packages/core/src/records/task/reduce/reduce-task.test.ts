import { expect, test } from 'vitest';
import { runMap, runRecords, taskConfigOf } from '../../../../test/records/support/run-records.ts';
import { count } from '../../fold/count.ts';
import type { AnyJob } from '../../job/any-job.ts';
import type { EmitOutput } from '../../job/functions.ts';
import { job } from '../../job/job.ts';
import { executeReduce } from './reduce-task.ts';

function reducing(
  reduce: (values: Iterable<unknown>, emit: EmitOutput, key: string) => void,
): AnyJob {
  return job({
    map(line, emit) {
      emit(line.slice(0, 1), line);
    },
    reduce: (key, values, emit) => reduce(values, emit, key),
  });
}

const twice = expect.objectContaining({ code: 'LISPING_E_VALUES_TWICE' });

test('iterating the values twice fails, even after a break', () => {
  expect(() =>
    runRecords(
      reducing((values) => [...values, ...values]),
      [['a']],
    ),
  ).toThrow(twice);
  const broken = reducing((values) => {
    for (const _ of values) break;
    for (const _ of values) break;
  });
  expect(() => runRecords(broken, [['a', 'aa']])).toThrow(twice);
});

test('iterating the values after reduce has returned fails', () => {
  for (const begin of [true, false]) {
    let kept: Iterator<unknown> | Iterable<unknown> | undefined;
    const late = reducing((values) => {
      if (kept !== undefined) {
        if (begin) (kept as Iterator<unknown>).next();
        else kept = [...(kept as Iterable<unknown>)];
      }
      kept = begin ? values[Symbol.iterator]() : values;
    });
    expect(() => runRecords(late, [['a', 'b']])).toThrow(twice);
  }
});

test('values that reduce does not read are skipped', () => {
  const first = reducing((values, emit, key) => {
    if (key === 'b') return;
    for (const value of values) {
      emit(key, value);
      break;
    }
  });
  expect(
    runRecords(first, [
      ['a1', 'b1', 'a2'],
      ['a3', 'b2', 'c1'],
    ]).parts,
  ).toEqual(['a\ta1\nc\tc1\n']);
});

test('values arrive in map task order, then in emit order', () => {
  const all = reducing((values, emit) => emit([...values]));
  const inputs = [['a9', 'b1', 'a1'], ['a5', 'a4'], [], ['b0', 'a7']];
  expect(runRecords(all, inputs).parts).toEqual(['["a9","a1","a5","a4","a7"]\n["b1","b0"]\n']);
});

test('a missing value arrives as undefined, distinct from the empty string and null', () => {
  const one = job({
    map(_line, emit) {
      emit('k');
      emit('k', '');
      emit('k', null);
      emit('k', undefined);
    },
    reduce(_key, values, emit) {
      emit([...values].map((value) => (value === undefined ? 'missing' : value)));
    },
  });
  expect(runRecords(one, [['x']]).parts).toEqual(['["missing","",null,"missing"]\n']);
});

test('shuffleValues changes only the order of the values', () => {
  const all = reducing((values, emit) => emit([...values]));
  const shuffleValues = (n: number): number => n - 2 + (n % 2); // any draw from 0 to n - 1
  const [plain, permuted] = [{}, { shuffleValues }].map(
    (options) =>
      JSON.parse(
        runRecords(
          all,
          [
            ['a1', 'a2'],
            ['a3', 'a4', 'a5'],
          ],
          options,
        ).parts[0]!,
      ) as string[],
  );
  expect(permuted).not.toEqual(plain);
  expect(permuted!.toSorted((a, b) => (a < b ? -1 : 1))).toEqual(plain);
});

test('segments are read lazily, as reduce consumes the values', () => {
  let pulled = 0;
  const all = reducing((values) => {
    let read = 0;
    for (const _ of values) {
      read++;
      // One chunk per pair, plus the reader's lookahead.
      expect(pulled).toBeLessThanOrEqual(read + 4);
    }
    expect(read).toBe(1000);
  });
  const lines = Array.from({ length: 1000 }, () => 'a');
  const { bytes } = runMap(all, lines).segments[0]!;
  const pairSize = bytes.length / lines.length;
  let at = 0;
  const source = {
    next() {
      if (at === bytes.length) return null;
      pulled++;
      return bytes.subarray(at, (at += pairSize));
    },
  };
  executeReduce({ ...taskConfigOf(all), task: 0 }, [source], () => {});
});

test('a truncated segment is detected', () => {
  const all = reducing((values, emit) => emit(count(values)));
  const { bytes } = runMap(all, ['abc', 'abd']).segments[0]!;
  for (let length = 1; length < bytes.length; length++) {
    if (length === bytes.length / 2) continue; // the boundary between the two pairs
    let rest: Uint8Array | null = bytes.subarray(0, length);
    const source = {
      next() {
        const chunk = rest;
        rest = null;
        return chunk;
      },
    };
    expect(() => executeReduce({ ...taskConfigOf(all), task: 0 }, [source], () => {})).toThrow(
      /middle of a pair/,
    );
  }
});
