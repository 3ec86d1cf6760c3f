import { expect, test } from 'vitest';
import { counterOf, statisticsOf } from './statistics.ts';
import { instructionsIn, withInstructions } from './instructions.ts';
import { publicCounters } from './public-counters.ts';
import { unreadNames } from './read-names.ts';

test('instructions travel beside the parameters of the user, and never count as unused', () => {
  const instructions = {
    analysis: '[]',
    quota: { bytes: 0 },
    sampleSize: { keys: 5, rate: 0.5, keyLength: 9 },
  };
  const parameters = withInstructions({ day: '1' }, instructions);
  expect(instructionsIn(parameters)).toEqual(instructions);
  expect(instructionsIn({ day: '1' })).toEqual({});
  expect(unreadNames('parameters', Object.keys(parameters), {})).toEqual(['day']);
});

test('users see only the public statistics, and the driver all that were reported', () => {
  const counters = { [counterOf('tableBytes')]: 0, [counterOf('mapInputRecords')]: 3, own: 1 };
  expect(statisticsOf(counters)).toStrictEqual({ tableBytes: 0, mapInputRecords: 3 });
  expect(publicCounters(counters)).toEqual({ 'lisping.map_input_records': 3, own: 1 });
});
