// Failures in the job's own code. The task process reports the source location or the record.
import { expect } from 'vitest';
import { at, ONE_ATTEMPT, RECORD, MAP_AT_TWO, type FailureCase } from './failure-case.ts';

export const JOB_CODE_FAILURES: readonly FailureCase[] = [
  {
    name: 'map throws',
    body: `${MAP_AT_TWO} throw new Error('not for us');\n      emit(word, 1);\n    }\n  },`,
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_JOB_THREW', where: at(6), record: RECORD },
      message: /not for us; map task 0 of application_\w+ failed after 4 attempts/,
      hint: /Handle this record in map/,
    },
  },
  {
    name: 'reduce throws after every map has succeeded',
    body: `reduce(word) {\n    if (word === 'two') throw new Error('too much');\n  },`,
    flags: ['--split-bytes', '4', ...ONE_ATTEMPT],
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_JOB_THREW', where: at(5), record: { text: 'two' } },
      message: /too much; reduce task 0 of/,
      hint: /Handle this key in reduce/,
    },
  },
  {
    name: 'map throws in the second pass of a pipeline',
    firstPass: `name: 'lines', map: (line, emit) => emit(line, 1), reduce: (line, ones, emit) => emit(line, 1)`,
    body: `map() {\n    throw new Error('no second time');\n  },`,
    flags: ONE_ATTEMPT,
    expected: {
      exit: 1,
      error: {
        code: 'LISPING_E_JOB_THREW',
        where: at(5),
        record: { input: expect.stringMatching(/^pass-1\/part-/) as string, offset: 0 },
      },
      message: /no second time; map task 0 of/,
      hint: /temporary directory that has been deleted.*lisping run/,
    },
  },
  {
    name: 'combine throws',
    body: `combine(word, values, emit) {\n    throw new Error('no combining');\n  },`,
    flags: ONE_ATTEMPT,
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_JOB_THREW', where: at(5) },
      message: /no combining/,
      hint: /any number of times/,
    },
  },
  {
    name: 'the job calls process.exit',
    body: `${MAP_AT_TWO} process.exit(0);\n      emit(word, 1);\n    }\n  },`,
    flags: ONE_ATTEMPT,
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_TASK_DIED', record: RECORD },
      message: /exited the task process/,
      hint: /must not call process\.exit/,
    },
  },
  {
    name: 'a value is not valid JSON',
    body: `${MAP_AT_TWO} emit(word, NaN);\n    }\n  },`,
    flags: ONE_ATTEMPT,
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_VALUE', where: at(6), record: RECORD },
      message: /NaN/,
      hint: /Use null or a string/,
    },
  },
  {
    name: 'a raw byte key contains a CR',
    body: `key: bytes(),\n  ${MAP_AT_TWO} emit(Buffer.from('t\\rwo'), 1);\n    }\n  },\n  reduce: (word, values, emit) => emit('x', 1),`,
    flags: ONE_ATTEMPT,
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_KEY', where: at(7), record: RECORD },
      message: /cannot contain TAB, LF or CR/,
      hint: /text\(\)`, which escapes/,
    },
  },
  {
    name: 'a key is not valid Unicode',
    body: `${MAP_AT_TWO} emit('a\\ud800', 1);\n    }\n  },`,
    flags: ONE_ATTEMPT,
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_KEY', where: at(6), record: RECORD },
      message: /lone surrogate/,
      hint: /toWellFormed/,
    },
  },
  {
    name: 'a CSV row is invalid',
    body: `input: csv({ header: true, delimiter: ' ' }),\n  map: (row, emit) => emit('x', 1),`,
    flags: ONE_ATTEMPT,
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_RECORD', record: { offset: 4 } },
      message: /Expected 1 column, got 2 .*map task 0/,
      hint: /relaxColumnCount: true.*malformed: 'skip'/,
    },
  },
  {
    name: 'a JSON line is invalid',
    body: `input: jsonLines(),\n  map: (row, emit) => emit('x', 1),`,
    text: '{}\n{"a": 1,\n',
    flags: ONE_ATTEMPT,
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_RECORD', record: { offset: 3, text: '{"a": 1,' } },
      message: /Invalid JSON in .*map task 0/,
      hint: /malformed: 'skip'/,
    },
  },
  {
    name: 'the values of a key are read twice',
    body: `reduce(word, values, emit) {\n    const count = [...values].length;\n    for (const value of values) emit(word, value / count);\n  },`,
    flags: ONE_ATTEMPT,
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_VALUES_TWICE', where: at(6), record: { text: 'one' } },
      message: /iterated twice.*reduce task 0/,
      hint: /const all = \[\.\.\.values\]/,
    },
  },
  {
    name: 'partition returns a number out of range',
    body: `partition: () => 7,`,
    flags: [...ONE_ATTEMPT, '--reduces', '2'],
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_PARTITION', record: { offset: 0, text: 'one' } },
      message: /7/,
      hint: /partitions - 1/,
    },
  },
  {
    name: 'the job exceeds the counter limit',
    body: `map(line, emit, { counter }) {\n    for (let i = 0; i < 200; i++) counter('c' + i, 1);\n  },`,
    flags: ONE_ATTEMPT,
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_COUNTER' },
      message: /The task has 20\d counters, but the limit on Hadoop is/,
      hint: /fewer counter names/,
    },
  },
  {
    name: 'a counter name contains a comma',
    body: `map(line, emit, { counter }) {\n    counter('lines, empty', 1);\n  },`,
    flags: ONE_ATTEMPT,
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_COUNTER', where: at(5), record: { offset: 0, text: 'one' } },
      message: /Invalid counter name/,
      hint: /without commas/,
    },
  },
  {
    name: 'a sum exceeds the safe integer range',
    body: `combine: sum,\n  map: (line, emit) => emit('all', Number.MAX_SAFE_INTEGER),\n  reduce: (key, values, emit) => emit(key, sum(values)),`,
    flags: ONE_ATTEMPT,
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_SUM', record: RECORD },
      message: /map task 0/,
      hint: /2\^53/,
    },
  },
  {
    name: 'map is asynchronous',
    body: `async map(line, emit) {\n    emit(line, 1);\n  },`,
    expected: {
      exit: 2,
      error: { code: 'LISPING_E_JOB_SHAPE', where: { file: 'job.ts' } },
      message: /"map" must be a synchronous function/,
      hint: /./,
      beforeSubmission: true,
    },
  },
  {
    name: 'a promise is rejected',
    body: `map() {\n    void Promise.reject(new Error('later'));\n  },`,
    flags: ONE_ATTEMPT,
    expected: {
      exit: 1,
      error: { code: 'LISPING_E_ASYNC', where: at(5) },
      message: /later/,
      hint: /synchronous/,
    },
  },
  {
    name: 'the job file throws when it is loaded on a node',
    head: `if ('mapreduce_job_id' in process.env) throw new Error('not on a cluster');`,
    flags: ONE_ATTEMPT,
    expected: {
      exit: 2,
      error: { code: 'LISPING_E_JOB_LOAD', where: at(2) },
      message: /not on a cluster/,
      hint: /your environment variables.*--param/,
    },
  },
];
