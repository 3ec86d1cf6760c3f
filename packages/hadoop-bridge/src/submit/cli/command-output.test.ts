// Parses the lines that the `hadoop` command of Hadoop 3.4.2 prints.
import { expect, test } from 'vitest';
import { readCommandOutput } from './command-output.ts';

function parse(lines: readonly string[]) {
  const events: unknown[][] = [];
  const output = readCommandOutput({
    onSplits: (count) => events.push(['splits', count]),
    onApplicationId: (id) => events.push(['id', id]),
    onAccepted: (id) => events.push(['accepted', id]),
    onTrackingUrl: (url) => events.push(['url', url]),
    onProgress: (map, reduce) => events.push(['progress', map, reduce]),
  });
  for (const line of lines) output.line(line);
  return { events, counters: output.counters(), error: output.firstError(), end: output.end() };
}

test('follows a job that succeeds, and reads its counters', () => {
  const log = [
    'INFO mapreduce.JobSubmitter: number of splits:12',
    'INFO mapreduce.JobSubmitter: Submitting tokens for job: job_17_0001',
    'INFO impl.YarnClientImpl: Submitted application application_17_0001',
    'INFO mapreduce.Job: The url to track the job: https://rm:8090/proxy/application_17_0001/',
    'INFO mapreduce.Job:  map 100% reduce 33%',
    'INFO mapreduce.Job: Counters: 4',
    '\tMap-Reduce Framework',
    '\t\tMap input records=3',
    '\t\tReduce input records=5',
    '\tlisping',
    '\t\ta=b=-2',
    '\t\tnumber of splits:1=1',
    'INFO streaming.StreamJob: Output directory: /out',
    '\tnot a group',
    '\t\tnot a counter=1',
  ];
  expect(parse(log)).toEqual({
    events: [
      ['splits', 12],
      ['id', 'application_17_0001'],
      ['accepted', 'application_17_0001'],
      ['url', 'https://rm:8090/proxy/application_17_0001/'],
      ['progress', 100, 33],
    ],
    counters: [
      { group: 'Map-Reduce Framework', name: 'MAP_INPUT_RECORDS', total: 3 },
      { group: 'Map-Reduce Framework', name: 'REDUCE_INPUT_RECORDS', total: 5 },
      { group: 'lisping', name: 'a=b', total: -2 },
      { group: 'lisping', name: 'number of splits:1', total: 1 },
    ],
    error: null,
    end: null,
  });
});

const LISTED = ['\tlisping', '\t\ta=1', '\t\tb=2'];

test.each(['12:00 INFO [main] mapreduce.Job - ', ''])('reads the counters after "%s"', (prefix) => {
  expect(parse([`${prefix}Counters: 2`, ...LISTED]).counters).toHaveLength(2);
});

test.each([
  ['hides them', []],
  ['puts them on one line', [['Counters: 2', ...LISTED].join('\\n')]],
  ['adds text to the last', ['Counters: 3', ...LISTED, '\t\tc=3 (mapreduce.Job)']],
])('has no counters if the log %s', (_, lines) => {
  expect(parse(lines).counters).toBeNull();
});

test.each([
  ['ERROR streaming.StreamJob: Error Launching job : Not a file: /in/a ', 'Not a file: /in/a'],
  ['Unrecognized option: -files', 'Unrecognized option: -files'],
  [
    'Exception in thread "main" java.io.IOException',
    'Exception in thread "main" java.io.IOException',
  ],
  ['ERROR: JAVA_HOME is not set', 'ERROR: JAVA_HOME is not set'],
])('keeps the first error, and how the job has ended: %s', (line, error) => {
  const ended = 'INFO mapreduce.Job: Job job_17_0001 failed with state KILLED due to: By ann';
  expect(parse([line, ended, 'ERROR: later'])).toMatchObject({
    error,
    end: 'KILLED due to: By ann',
  });
});
