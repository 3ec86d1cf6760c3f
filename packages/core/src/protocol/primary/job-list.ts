/** A set of jobs sorted by submission order, which breaks the scheduler's ties. */

interface Ordered {
  readonly order: number;
}

export class JobList<Job extends Ordered> {
  /** The jobs in submission order. `add` and `remove` modify this array in place. */
  readonly jobs: Job[] = [];

  /** Inserts a job, which must not be in the list. */
  add(job: Job): void {
    this.jobs.splice(this.indexOf(job), 0, job);
  }

  /** Removes a job, which must be in the list. */
  remove(job: Job): void {
    this.jobs.splice(this.indexOf(job), 1);
  }

  /** Finds the job's index, or its insertion point, by binary search. */
  private indexOf({ order }: Job): number {
    let low = 0;
    let high = this.jobs.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.jobs[middle]?.order ?? 0) < order) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
