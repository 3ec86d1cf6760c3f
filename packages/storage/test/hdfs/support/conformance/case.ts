// A case of the conformance suite, which tests one guarantee of the Hdfs interface.
import type { Fixture } from '../fixture.ts';

export interface ConformanceCase {
  readonly name: string;
  /** Rejects if the client violates the guarantee. */
  readonly run: (fixture: Fixture) => Promise<void>;
}
