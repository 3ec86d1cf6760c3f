// Builds a job's history file, as an application master writes it in Avro's JSON encoding.
import type { HadoopCounter } from '../../src/submit/output/counters.ts';

export function historyFile(events: readonly object[]): string {
  return ['Avro-Json', '{"type":"record"}', ...events.map((each) => JSON.stringify(each)), ''].join(
    '\n',
  );
}

export function historyEvent(type: string, record: string, fields: object): object {
  return { type, event: { [`org.apache.hadoop.mapreduce.jobhistory.${record}`]: fields } };
}

export function jobFinished(counters: readonly HadoopCounter[], finishedMaps = 1): object {
  const groups = counters.map(({ group, name, total }) => ({
    name: group,
    counts: [{ name, value: total }],
  }));
  return historyEvent('JOB_FINISHED', 'JobFinished', {
    finishedMaps,
    finishedReduces: 0,
    totalCounters: { groups },
  });
}

export function jobEnded(jobStatus: string, diagnostics?: string): object {
  return historyEvent('JOB_FAILED', 'JobUnsuccessfulCompletion', {
    jobStatus,
    diagnostics: diagnostics === undefined ? null : { string: diagnostics },
  });
}
