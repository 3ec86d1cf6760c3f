// Runs generated cases, and shrinks any in which the hosts disagree.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { CaseRunner, type Case } from './case-runner.ts';
import { anyCase } from './cases.ts';
import { difference } from './compare.ts';
import { startLocalHadoop } from './local-hadoop.ts';

/** Each batch of this many cases has its own seed, so a run can be resumed at any batch. */
export const CASES_PER_SEED = 100;

export interface CheckOptions {
  readonly cases: number;
  /** The seed of the first batch. */
  readonly seed: number;
  /** Called for each case without a difference. */
  readonly onCase?: (testCase: Case) => void;
  /** Receives the shrunk case and its first difference. */
  readonly onDifference: (message: string) => void;
}

/** Starts a local Hadoop and runs {@link checkCases} on it. */
export async function checkFidelity(options: CheckOptions): Promise<void> {
  await withCaseRunner((runner) => checkCases(runner, options));
}

/** After a difference, continues with the next batch. */
export async function checkCases(runner: CaseRunner, options: CheckOptions): Promise<void> {
  const { cases, seed, onCase, onDifference } = options;
  for (let done = 0; done < cases; done += CASES_PER_SEED) {
    let isFirst = true;
    const property = fc.asyncProperty(anyCase, async (drawnCase) => {
      // Real children are slow, so only one case per batch uses them.
      const testCase: Case = isFirst ? { ...drawnCase, children: 'real' } : drawnCase;
      isFirst = false;
      const found = difference(await runner.run(testCase), testCase);
      if (found !== null) throw new Error(found);
      onCase?.(testCase);
    });
    const parameters = {
      numRuns: Math.min(CASES_PER_SEED, cases - done),
      seed: seed + done / CASES_PER_SEED,
      endOnFailure: process.env['NO_SHRINK'] !== undefined,
    };
    // The error has the shrunk case and how to replay it. Its cause has the difference.
    await fc.assert(property, parameters).catch((error: unknown) => onDifference(inspect(error)));
  }
}

/** Runs `action` with a temporary Hadoop and scratch directory. */
async function withCaseRunner<T>(action: (runner: CaseRunner) => Promise<T>): Promise<T> {
  const scratch = mkdtempSync(join(tmpdir(), 'lisping-fidelity-'));
  try {
    const hadoop = await startLocalHadoop(scratch);
    const runner = new CaseRunner(hadoop, scratch);
    try {
      return await action(runner);
    } finally {
      runner.close();
      await hadoop.stop();
    }
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}
