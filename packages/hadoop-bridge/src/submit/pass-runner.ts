// The interfaces of the two runners that can run a pass of a submission: YARN and the client.
import type { Counters } from '@lisping/core';
import type { OnProgress, PassPlan } from '@lisping/driver';

/** A request to run a pass. */
export interface PassRequest {
  readonly plan: PassPlan;
  /** The location of a new directory for the pass's parts. */
  readonly target: string;
  readonly onProgress: OnProgress;
}

/** A pass that has succeeded, and whose parts are in its target. */
export interface PassOutcome {
  /** The id of the pass's YARN application, or null if the pass ran on the client. */
  readonly application: string | null;
  /** The counters of the pass, or null if Hadoop has returned none. */
  readonly counters: Counters | null;
}

export interface ClientRunner {
  runPass(request: PassRequest): Promise<PassOutcome>;
}

export interface YarnRunner {
  /**
   * Runs a pass as a YARN application, and calls `onAllocated` with the application id. Over HTTP, the
   * application is submitted only after `onAllocated` has resolved. The `hadoop` command does not wait for it.
   */
  runPass(
    request: PassRequest,
    onAllocated: (application: string) => Promise<void>,
  ): Promise<PassOutcome>;
  /**
   * Waits for an application that an earlier client has submitted. The `hadoop` command cannot follow an
   * application, and kills it instead. Returns null if the application has ended without a usable result.
   */
  adopt(application: string, onProgress: OnProgress): Promise<PassOutcome | null>;
}
