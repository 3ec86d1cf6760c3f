import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { runMap, taskConfigOf } from '../../../../test/records/support/run-records.ts';
import { decodeUtf8 } from '../../bytes/native-text.ts';
import type { Codec } from '../../codec/codec.ts';
import { json } from '../../codec/json.ts';
import { text } from '../../codec/text.ts';
import type { AnyJob } from '../../job/any-job.ts';
import type { Emit } from '../../job/functions.ts';
import { job } from '../../job/job.ts';
import { segmentSource } from '../segment/segment.ts';
import { executeReduce } from './reduce-task.ts';

const unit = fc.constantFrom('a', 'b', '"', '\\', '\t', '\n', '\x01', 'é', 'word'.repeat(900));
const string = fc.oneof(fc.string({ unit, maxLength: 6 }), fc.stringMatching(/^[ab]{0,14}$/));
const inputs = fc.array(fc.array(fc.tuple(string, string), { maxLength: 30, size: 'max' }), {
  maxLength: 3,
});

function reduceWith(one: AnyJob, pairs: string[][][]) {
  const sources = pairs.map((records) =>
    segmentSource(
      runMap(
        one,
        records.map((pair) => JSON.stringify(pair)),
      ).segments[0]!,
    ),
  );
  const config = { ...taskConfigOf(one), task: 0 };
  let part = '';
  executeReduce(config, sources, (chunk) => (part += decodeUtf8(chunk)));
  return part;
}

test.each([
  ['text', text(), false],
  ['json', json<string>(), false],
  ['sorted text', text(), true],
])(
  'reading and printing %s strings gives the same output as the codecs',
  async (_name, codec, sortValues) => {
    const jobWith = (used: Codec<string>) =>
      job({
        key: used,
        value: used,
        sortValues,
        map: (line, emit: Emit<string, string>) => emit(...(JSON.parse(line) as [string, string])),
        reduce(key, values, emit) {
          let last = '';
          for (const value of values) {
            emit(key, last);
            emit(key, (last = value));
            emit(value.length, value);
          }
          emit(key, last); // the reader has moved on
        },
      });
    // The engine takes no shortcut for a codec of the user's.
    const own: Codec<string> = {
      encode: (value) => codec.encode(value),
      decode: (bytes) => codec.decode(bytes),
    };
    await fc.assert(
      fc.property(inputs, (pairs) => {
        expect(reduceWith(jobWith(codec), pairs)).toBe(reduceWith(jobWith(own), pairs));
      }),
      { examples: [[[[['a'.repeat(20), 'b'.repeat(20)]]]]], numRuns: caseCount(50, { quick: 4 }) },
    );
  },
);
