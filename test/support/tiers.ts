// The tiers of the tests. A file's name gives its tier: `output.long.test.ts` is in `long`, and
// `output.test.ts` in `quick`. docs/internals/testing.md says what belongs in each.
export const TIERS = ['quick', 'long', 'hadoop', 'full'] as const;

export type Tier = (typeof TIERS)[number];

/** Parses a list such as `quick,long`. Without one, only the quick tests run. */
function parseTiers(list: string | undefined): Tier[] {
  if (list === undefined || list === '') return ['quick'];
  return list.split(',').map((name) => {
    const tier = TIERS.find((each) => each === name);
    if (tier !== undefined) return tier;
    throw new Error(`Unknown tier "${name}" in LISPING_TIERS. Choose from: ${TIERS.join(', ')}`);
  });
}

/** The tiers that this run includes. */
export const SELECTED_TIERS: readonly Tier[] = parseTiers(process.env['LISPING_TIERS']);

/** True if the run includes the weekly tier. */
export const IS_FULL_RUN: boolean = SELECTED_TIERS.includes('full');

/** True for a plain `npm test`. */
export const IS_QUICK_RUN: boolean = SELECTED_TIERS.every((tier) => tier === 'quick');
