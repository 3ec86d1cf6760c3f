// Selects the test files of the tiers in LISPING_TIERS. Vitest does not load the files of other
// tiers.
//
// Starting processes and YARN applications takes most of the time of CI, so most jobs on YARN are
// in the weekly tier `full`. A bug that only such a job shows is not found at each commit.
// `.ci/run` limits the number of YARN applications, and not their time, so that a slow machine gets
// the same verdict.
import type { Reporter } from 'vitest/node';
import { IS_QUICK_RUN, TIERS, type Tier } from '../../test/support/tiers.ts';

/** Returns the globs that select the files of `tiers` in `folders`. */
export function tierGlobs(
  tiers: readonly Tier[],
  folders: readonly string[],
): { include: string[]; exclude: string[] } {
  const suffixOf = (tier: Tier): string => (tier === 'quick' ? '.test.ts' : `.${tier}.test.ts`);
  // The suffix of the quick tier also matches the files of the others.
  const excluded = TIERS.filter((tier) => tier !== 'quick' && !tiers.includes(tier));
  return {
    include: folders.flatMap((folder) => tiers.map((tier) => `${folder}/**/*${suffixOf(tier)}`)),
    exclude: excluded.map((tier) => `**/*${suffixOf(tier)}`),
  };
}

/** Tells a reader of `npm test` that further tiers exist. */
export const tierReporter: Reporter = {
  onTestRunEnd() {
    if (!IS_QUICK_RUN) return;
    process.stderr.write(
      'This was the tier `quick`. The others are `long`, `hadoop` and `full`, as in: LISPING_TIERS=long npm test -- PATH\n',
    );
  },
};
