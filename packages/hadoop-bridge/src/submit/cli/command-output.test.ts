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
  return { events, error: output.firstError(), end: output.end() };
}

test('follows a job that succeeds', () => {
  const log = [
    'INFO mapreduce.JobSubmitter: number of splits:12',
    'INFO mapreduce.JobSubmitter: Submitting tokens for job: job_17_0001',
    'INFO impl.YarnClientImpl: Submitted application application_17_0001',
    'INFO mapreduce.Job: The url to track the job: https://rm:8090/proxy/application_17_0001/',
    'INFO mapreduce.Job:  map 100% reduce 33%',
  ];
  expect(parse(log)).toEqual({
    events: [
      ['splits', 12],
      ['id', 'application_17_0001'],
      ['accepted', 'application_17_0001'],
      ['url', 'https://rm:8090/proxy/application_17_0001/'],
      ['progress', 100, 33],
    ],
    error: null,
    end: null,
  });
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
