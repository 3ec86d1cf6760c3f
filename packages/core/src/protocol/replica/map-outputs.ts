/**
 * A replica's index of its local map outputs, and of the attempts that it must not start.
 */
import { attemptElement, checksumsDigest, jobHash, type MapOutputSummary } from '../digest.ts';
import { includesAttempt, sameAttempt, type AttemptId, type JobId } from '../ids.ts';
import { without, withItem } from '../lists.ts';
import type { LocalMapOutput } from '../plan.ts';

interface OutputEntry {
  readonly output: LocalMapOutput;
  readonly element: number;
  /** The primary has accepted the report, so the output is included in the digest. */
  acknowledged: boolean;
}

interface JobOutputs {
  readonly hash: number;
  entries: readonly OutputEntry[];
  /** Attempts that have ended or been killed. A late or duplicate assignment for one is ignored. */
  closed: readonly AttemptId[];
  /** The job has ended, so all its attempts count as closed. */
  ended: boolean;
  /** An attempt was closed since the last call of `forgetOldClosedAttempts`. */
  recentlyClosed: boolean;
}

const NO_OUTPUTS: readonly OutputEntry[] = [];
const NO_ATTEMPTS: readonly AttemptId[] = [];

/** The map outputs and closed attempts of one replica incarnation, by job. */
export class LocalMapOutputs {
  /** The digest of the acknowledged outputs, which is sent with every heartbeat. */
  digest = 0;
  private readonly jobs = new Map<JobId, JobOutputs>();

  private forJob(job: JobId): JobOutputs {
    let jobOutputs = this.jobs.get(job);
    if (jobOutputs === undefined) {
      jobOutputs = {
        hash: jobHash(job),
        entries: NO_OUTPUTS,
        closed: NO_ATTEMPTS,
        ended: false,
        recentlyClosed: false,
      };
      this.jobs.set(job, jobOutputs);
    }
    return jobOutputs;
  }

  add(output: LocalMapOutput): void {
    const jobOutputs = this.forJob(output.attempt.job);
    const element = attemptElement(output.attempt, jobOutputs.hash);
    jobOutputs.entries = withItem(jobOutputs.entries, { output, element, acknowledged: false });
  }

  acknowledge(attempt: AttemptId): void {
    const entry = this.find(attempt);
    if (entry === undefined || entry.acknowledged) return;
    entry.acknowledged = true;
    this.digest = (this.digest + entry.element) | 0;
  }

  /** Removes an output from the index. Returns false if it was not there. */
  remove(attempt: AttemptId): boolean {
    const jobOutputs = this.jobs.get(attempt.job);
    const entry = this.find(attempt);
    if (jobOutputs === undefined || entry === undefined) return false;
    if (entry.acknowledged) this.digest = (this.digest - entry.element) | 0;
    jobOutputs.entries = without(jobOutputs.entries, entry);
    return true;
  }

  /** Prevents an attempt from being started, or started again. */
  close(attempt: AttemptId): void {
    const jobOutputs = this.forJob(attempt.job);
    jobOutputs.recentlyClosed = true;
    if (!this.isClosed(attempt)) jobOutputs.closed = withItem(jobOutputs.closed, attempt);
  }

  isClosed(attempt: AttemptId): boolean {
    const jobOutputs = this.jobs.get(attempt.job);
    if (jobOutputs === undefined) return false;
    return jobOutputs.ended || includesAttempt(attempt, jobOutputs.closed);
  }

  /** Forgets the closed attempts of each job that has had none closed since the previous call. */
  forgetOldClosedAttempts(): void {
    for (const [job, jobOutputs] of this.jobs) {
      if (jobOutputs.recentlyClosed) jobOutputs.recentlyClosed = false;
      else if (jobOutputs.entries.length === 0) this.jobs.delete(job);
      else jobOutputs.closed = NO_ATTEMPTS;
    }
  }

  /** Closes all attempts of an ended job. Returns those whose outputs must be deleted from disk. */
  dropJob(job: JobId): AttemptId[] {
    const jobOutputs = this.forJob(job);
    const { entries } = jobOutputs;
    for (const entry of entries) {
      if (entry.acknowledged) this.digest = (this.digest - entry.element) | 0;
    }
    jobOutputs.entries = NO_OUTPUTS;
    jobOutputs.closed = NO_ATTEMPTS;
    jobOutputs.ended = true;
    jobOutputs.recentlyClosed = true;
    return entries.map((entry) => entry.output.attempt);
  }

  /**
   * Forgets which jobs have ended, when a new primary takes over. A superseded primary reports the
   * end of every job that it does not know, including one that was submitted to its successor.
   */
  reopenJobs(): void {
    for (const jobOutputs of this.jobs.values()) jobOutputs.ended = false;
  }

  /** Lists all outputs for a snapshot, whether acknowledged or not. */
  summaries(): MapOutputSummary[] {
    const summaries: MapOutputSummary[] = [];
    for (const jobOutputs of this.jobs.values()) {
      for (const { output } of jobOutputs.entries) {
        summaries.push({
          attempt: output.attempt,
          checksums: checksumsDigest(output.checksums),
        });
      }
    }
    return summaries;
  }

  private find(attempt: AttemptId): OutputEntry | undefined {
    const entries = this.jobs.get(attempt.job)?.entries;
    return entries?.find((other) => sameAttempt(other.output.attempt, attempt));
  }
}
