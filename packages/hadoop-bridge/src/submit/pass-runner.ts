// The interfaces of the two runners that can run a pass of a submission: YARN and the client.
import type { Counters } from '@lisping/core';
import type { OnProgress, PassPlan } from '@lisping/runtime/driver';
import type { PartNaming } from '@lisping/storage/io';
import type { PartDestination } from '../streaming/store-part.ts';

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

/** Where a pass has run. */
export interface PassPlace {
  /** `client` is the machine that has submitted the job. */
  readonly ranOn: 'yarn' | 'client';
  /** The id of its YARN application, or null on the client. */
  readonly application: string | null;
  /** Whether a resumed run has reused the pass's result from an earlier submission. */
  readonly reused: boolean;
}

/** Tells a runner how to store the parts of the output. */
export interface PartPlacement {
  /**
   * Says where in S3 the output in `directory` goes, or returns null if it goes to HDFS. For S3,
   * tasks upload their files, and write to HDFS only a receipt for each pending upload.
   */
  readonly s3Of: (directory: string) => PartDestination['s3'];
  /** Returns how the files of the output in `directory` must be named. */
  readonly namingOf: (directory: string) => PartNaming;
}

export interface ClientRunner {
  runPass(request: PassRequest): Promise<PassOutcome>;
}

export interface YarnRunner {
  /**
   * Runs a pass as a YARN application, and calls `onAllocated` with the application id. Over HTTP,
   * the application is submitted only after `onAllocated` has resolved. The `hadoop` command does
   * not wait for it.
   */
  runPass(
    request: PassRequest,
    onAllocated: (application: string) => Promise<void>,
  ): Promise<PassOutcome>;
  /**
   * Waits for an application that an earlier client has submitted. The `hadoop` command cannot
   * follow a running application, and kills it instead. Returns null if the application has ended
   * without a usable result.
   */
  adopt(application: string, onProgress: OnProgress): Promise<PassOutcome | null>;
  /** Deletes the staging directory of an application that has ended, and with it its counters. */
  release(application: string): Promise<void>;
}
