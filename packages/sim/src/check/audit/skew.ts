// Measures skew for `lisping check`. All rows of a key go to one reduce task, so a very frequent
// key makes that task slow. This file counts the rows of each key as the reduce tasks of a pass
// receive them, and reports the heaviest keys and how evenly the rows would spread over a typical
// number of reduce tasks.
import type { AnyJob } from '@lisping/core';
import { withValueSteps } from '@lisping/runtime/host/instruments';
import type { Meter } from '../budget.ts';
import type { Skew } from '../result.ts';
import { HEAVIEST_KEYS, TYPICAL_REDUCES } from '../skew.ts';

export class SkewCounter {
  #pairs = 0;
  #keys = 0;
  #heaviest: Skew['heaviest'] = [];
  readonly #partitions = Array.from({ length: TYPICAL_REDUCES }, () => 0);

  /**
   * Returns a job whose reduce tasks count the rows of each key. A job that does not sort its
   * values is returned unchanged: its shuffle either combines the values or has whole rows as keys,
   * so a hot key does no harm.
   */
  observe(job: AnyJob, meter: Meter): AnyJob {
    const { reduce } = job;
    if (reduce === null || !job.sortValues) return job;
    return {
      ...job,
      reduce: (key, values, emit, context) => {
        let pairs = 0;
        const counted = withValueSteps(values, () => {
          pairs++;
          meter.tick();
        });
        reduce(key, counted, emit, context);
        while (counted.next().done !== true); // the function need not read all rows
        this.#add(job, key, pairs);
      },
    };
  }

  /** Returns the skew statistics of the pass, or null if no rows were counted. */
  skewOf(pass: number, records: number): Skew | null {
    if (this.#pairs === 0) return null;
    const partitions = {
      count: TYPICAL_REDUCES,
      largest: Math.max(...this.#partitions),
      mean: this.#pairs / TYPICAL_REDUCES,
    };
    const counts = { pairs: this.#pairs, keys: this.#keys, heaviest: this.#heaviest };
    return { pass, records, ...counts, combined: null, partitions };
  }

  #add({ partition, showKey = String }: AnyJob, key: unknown, pairs: number): void {
    this.#pairs += pairs;
    this.#keys++;
    const part = partition?.(key, TYPICAL_REDUCES) ?? 0;
    this.#partitions[part] = pairs + (this.#partitions[part] ?? 0);
    if (pairs <= (this.#heaviest[HEAVIEST_KEYS - 1]?.pairs ?? 0)) return;
    this.#heaviest = [...this.#heaviest, { key: showKey(String(key)), pairs }]
      .sort((a, b) => b.pairs - a.pairs)
      .slice(0, HEAVIEST_KEYS);
  }
}
