// Tests a job on larger and larger samples. Most bugs show on a few thousand records, so the first
// sample is small, and an early failure is quick. A bug that needs a rare record shows only on a
// larger one, so the sample then grows while time is left.
//
// For example, the properties take 2 s on the first 5,000 of a million records. With 20 s left, the
// next sample has 42,500. If those take only 8 s, a third sample has 54,000.
import { Budget, isOutOfBudget } from '../budget.ts';
import { ROWS_MIN, type Shortfall } from '../overtime.ts';
import type { Check } from '../request.ts';
import { hasPassed, withEarlierWarnings } from '../verdict.ts';
import { ABOUT_VALUES } from './hints.ts';
import { laterSize, RECORDS_MAX, type SampleSize } from './sample.ts';
import { checkSample, type Sampled } from './sampling-engine.ts';

/** An inconclusive first sample is repeated once, with a scan this many times as large. */
const RETRY_SCALE = 10;
/** A further sample is worthwhile only if it has this many times the records of the last. */
const GROWTH_MIN = 1.25;
/** A sample grows at most by this factor, so that a bug which needs more records fails soon. */
const GROWTH_MAX = 10;
/** A sample is sized for this fraction of the remaining budget, in case it is slower. */
const PLANNED_SHARE = 0.85;
/** Testing all properties costs about this many times as much as scanning the same records. */
const TESTS_PER_SCAN = 15;

/** The last sample that was tested. */
export interface GrownSample extends Sampled {
  readonly shortfall?: Shortfall | undefined;
}

/** Tests the first sample. If that has too few records for a verdict, a second has just enough. */
export async function checkFirstSample(check: Check): Promise<GrownSample> {
  const { budget, settings } = check;
  if (settings.sample === 'all') return await checkSample(check, () => ({ kind: 'all' }));
  let first = await checkSample(check, () => ({ kind: 'first', scale: 1 }));
  if (first.result.verdict === 'inconclusive' && !budget.isSpent() && budget.left > budget.spent) {
    const second = await checkSample(check, () => ({ kind: 'first', scale: RETRY_SCALE }));
    first = { ...second, result: withEarlierWarnings(second.result, first.result.warnings) };
  }
  const shortfall = canGrow(check) ? findShortfall(first, check) : undefined;
  if (shortfall === undefined) return first;
  const enough = await checkLarger(check, first, 1, check.overtime.budgetFor(shortfall));
  return enough ?? { ...first, shortfall };
}

/** Tests larger samples, until one fails or is the whole input, or time or memory is used up. */
export async function growSample(check: Check, first: GrownSample): Promise<GrownSample> {
  const { budget } = check;
  let last = first;
  while (canGrow(check) && hasPassed(last.result, check.settings) && !last.result.sample.isWhole) {
    // The first scan has many more records than its sample, so a later one need not cost more.
    const cost = last.testCost + (last === first ? 0 : last.scanCost);
    budget.meter.read();
    const growth = Math.min(GROWTH_MAX, (PLANNED_SHARE * budget.left) / cost);
    const next = growth < GROWTH_MIN ? null : await checkLarger(check, last, growth, budget);
    if (next === null || (await hasFailedByChance(next, check))) break;
    if (countSelected(next) < GROWTH_MIN * countSelected(last)) return next;
    last = next;
  }
  return last;
}

/**
 * Returns true if a later sample has failed only because it has just some of a key's values. For
 * example, it may have two tied values, and lack the larger one. The size of such a sample depends
 * on the speed of the machine, so the whole input decides, if it fits in memory and time.
 */
async function hasFailedByChance({ result }: Sampled, check: Check): Promise<boolean> {
  const { records, share, isWhole } = result.sample;
  const only = result.properties
    .filter(({ status }) => status === 'failed')
    .map(({ name }) => name);
  const isAboutValues = only.length > 0 && only.every((name) => ABOUT_VALUES.has(name));
  if (isWhole || !isAboutValues || records > (share ?? 1) * RECORDS_MAX) return false;
  const { meter } = check.budget;
  const narrowed = { ...check, settings: { ...check.settings, only } };
  const all = await tryLater(
    narrowed,
    () => laterSize(0, RECORDS_MAX),
    new Budget(meter, meter.overtimeLimit),
  );
  return all?.result.verdict === 'passed' && all.result.sample.isWhole;
}

/** A limit in rows asks for the same tests on every machine, whatever time is left. */
function canGrow({ budget, settings }: Check): boolean {
  return !budget.meter.countsRows && settings.keepsFirstSample !== true;
}

function countSelected({ sizes }: Sampled): number {
  return sizes.reduce((sum, { selected }) => sum + selected, 0);
}

/** Only a first sample can be too small. A later one has enough records, or fills the memory. */
function findShortfall(first: Sampled, check: Check): Shortfall | undefined {
  const { result, sizes, scanCost, testCost, isLate } = first;
  const rows = Math.min(...sizes.map(({ chosen }) => chosen));
  const isSmall = rows < ROWS_MIN && hasPassed(result, check.settings);
  if (result.verdict === 'failed' || !(isSmall || isLate)) return undefined;
  const cost = isLate ? Math.max(2 * testCost, TESTS_PER_SCAN * scanCost) : testCost;
  return { step: 'sample', rows, cost: cost * Math.max(1, ROWS_MIN / Math.max(1, rows)) };
}

/**
 * Tests a sample with `growth` times the records of the last, and at least `ROWS_MIN`. Returns null
 * if the last result stands.
 */
async function checkLarger(
  check: Check,
  last: Sampled,
  growth: number,
  budget: Budget,
): Promise<Sampled | null> {
  const sizeOf = (pass: number): SampleSize => {
    const { scanned = 0, selected = 0 } = last.sizes[pass] ?? {};
    return laterSize(scanned, Math.max(ROWS_MIN, Math.ceil(growth * selected)));
  };
  const next = await tryLater(check, sizeOf, budget);
  return next && { ...next, result: withEarlierWarnings(next.result, last.result.warnings) };
}

/** Tests a later sample within a budget. Returns null if that is inconclusive. */
async function tryLater(
  check: Check,
  sizeOf: (pass: number) => SampleSize,
  budget: Budget,
): Promise<Sampled | null> {
  if (budget.isSpent()) return null;
  try {
    const sampled = await checkSample({ ...check, budget }, sizeOf);
    const { verdict, error } = sampled.result;
    // A call may just be slow on more records, as when `reduce` compares all pairs of a group.
    return verdict === 'inconclusive' || error?.code === 'LISPING_E_TASK_STUCK' ? null : sampled;
  } catch (error) {
    if (isOutOfBudget(error)) return null;
    throw error;
  }
}
