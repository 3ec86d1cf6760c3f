// Runs a job over in-memory records, with one list of records per map task.
import {
  type AnyJob,
  type Counters,
  createMapTask,
  decodeUtf8,
  executeReduce,
  type MapOutput,
  type ReduceOptions,
  segmentSource,
  sumCounters,
  type TaskConfig,
} from '../../../src/records/index.ts';

/** The text of every part, the map outputs, and the counter totals. */
export interface Run {
  readonly parts: readonly string[];
  readonly maps: readonly MapOutput[];
  readonly counters: Counters;
}

export interface RunOptions extends ReduceOptions {
  readonly reduces?: number;
  readonly parameters?: Readonly<Record<string, string>>;
  readonly attempt?: number;
}

/** The default task configuration for tests. */
export function taskConfigOf(job: AnyJob, options: RunOptions = {}): Omit<TaskConfig, 'task'> {
  const { reduces = job.reduces ?? 1, parameters = {}, attempt = 0 } = options;
  return { job, attempt, reduces, parameters };
}

/** Runs one map task. A record's offset is ten times its index. */
export function runMap(
  job: AnyJob,
  records: readonly unknown[],
  options: RunOptions = {},
  task = 0,
): MapOutput {
  const map = createMapTask({ ...taskConfigOf(job, options), task, file: 'in.txt' });
  records.forEach((record, index) => map.record(record, index * 10));
  return map.finish();
}

/** Runs the whole job. */
export function runRecords(
  job: AnyJob,
  inputs: readonly (readonly unknown[])[],
  options: RunOptions = {},
): Run {
  const config = taskConfigOf(job, options);
  const maps = inputs.map((records, task) => runMap(job, records, options, task));
  const counters = maps.map((map) => map.counters);
  if (config.reduces === 0) {
    return {
      parts: maps.map((map) => decodeUtf8(map.part!)),
      maps,
      counters: sumCounters(counters),
    };
  }
  const parts = Array.from({ length: config.reduces }, (_, task) => {
    let part = '';
    const sources = maps.map((map) => segmentSource(map.segments.at(task)!));
    const result = executeReduce(
      { ...config, task },
      sources,
      (chunk) => {
        part += decodeUtf8(chunk); // chunks end at line boundaries
      },
      options,
    );
    counters.push(result.counters);
    return part;
  });
  return { parts, maps, counters: sumCounters(counters) };
}
