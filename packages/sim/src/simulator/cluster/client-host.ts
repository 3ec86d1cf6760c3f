/** Hosts the client state machine: submits each job when it is due, and relays cancellations. */
import { assert } from '@lisping/core';
import {
  createClient,
  type Client,
  type Effect,
  type JobId,
  type JobProgress,
  type Microseconds,
} from '@lisping/core/protocol';
import { PRIMARY, SUCCESSOR } from './nodes.ts';
import type { HostContext } from './context.ts';
import type { Host } from '../kernel/process.ts';
import type { ClusterProcess, MapReduce } from './protocol.ts';

export class ClientHost implements Host<MapReduce> {
  private readonly context: HostContext;
  private client: Client | null = null;
  /** The number of jobs submitted in this incarnation. A restarted client submits them again. */
  private submitted = 0;
  /** The number of jobs that earlier incarnations submitted. */
  private submittedEarlier = 0;

  constructor(context: HostContext) {
    this.context = context;
  }

  boot(process: ClusterProcess): Client {
    const { timing } = this.context;
    this.submittedEarlier = Math.max(this.submittedEarlier, this.submitted);
    this.submitted = 0;
    this.client = createClient({ self: process.node, primaries: [PRIMARY, SUCCESSOR], timing });
    return this.client;
  }

  started(now: Microseconds): void {
    this.submitDue(now, this.context.world.now);
  }

  /** Submits the jobs that are due. The caller must drain the machine's effects. */
  submitDue(now: Microseconds, worldNow: Microseconds): void {
    const { jobs } = this.context.work;
    for (; this.submitted < jobs.length; this.submitted++) {
      const next = jobs[this.submitted];
      if (next === undefined || this.context.config.clientStart + next.after > worldNow) return;
      this.client?.submit(now, next.spec, this.submitted < this.submittedEarlier);
    }
  }

  /** Cancels the job with this index, or all jobs. The caller must drain the machine's effects. */
  cancel(now: Microseconds, jobIndex?: number): void {
    this.context.work.jobs.slice(0, this.submitted).forEach(({ spec }, index) => {
      if ((jobIndex ?? index) === index) this.client?.cancel(now, spec.job);
    });
  }

  progress(job: JobId): JobProgress | undefined {
    return this.client?.progress(job);
  }

  died(): void {
    this.client = null;
  }

  perform(now: Microseconds, process: ClusterProcess, effect: Effect): void {
    const { world, listener } = this.context;
    if (effect.kind === 'status-received') return;
    assert(effect.kind === 'job-completed', `${process.name} cannot perform ${effect.kind}`);
    for (const observer of world.dispatcher.subscribers('jobCompleted')) {
      observer.jobCompleted(now, process.node, effect);
    }
    listener.jobCompleted(now, effect);
  }

  finish(): void {
    assert(false, 'the client has no local operations');
  }

  serve(): void {
    assert(false, 'the client serves no data requests');
  }

  answered(): void {
    assert(false, 'the client sends no data requests');
  }

  timedOut(): void {
    assert(false, 'the client sends no data requests');
  }
}
