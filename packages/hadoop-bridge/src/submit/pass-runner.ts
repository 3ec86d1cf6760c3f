// What the two places that can run a pass of a submission have in common: YARN and the client.
import type { Counters } from '@lisping/core';
import type { OnProgress, PassPlan } from '@lisping/driver';

/** A pass that is to run. */
export interface PassRequest {
  readonly plan: PassPlan;
  /** The location of a new directory for its parts. */
  readonly target: string;
  readonly onProgress: OnProgress;
}

/** A pass that has succeeded, and whose parts are in its target. */
export interface PassOutcome {
  /** Null if the client has run it. */
  readonly application: string | null;
  /** Null if Hadoop has returned none. */
  readonly counters: Counters | null;
}

export interface ClientRunner {
  runPass(request: PassRequest): Promise<PassOutcome>;
}

export interface YarnRunner {
  /** YARN gets the application after `onAllocated`. */
  runPass(
    request: PassRequest,
    onAllocated: (application: string) => Promise<void>,
  ): Promise<PassOutcome>;
  /**
   * Waits for an application that an earlier client has submitted, or kills it. Returns null if it
   * has ended without a result that can be used.
   */
  adopt(application: string, onProgress: OnProgress): Promise<PassOutcome | null>;
}
