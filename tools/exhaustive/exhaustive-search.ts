/**
 * The entry points of the exhaustive search. The first stage tries every single fault in every
 * variant. The second stage adds another fault, and can be sharded across threads.
 *
 * A random search cannot show that a bug is absent. But a run in a tiny cluster has only a few
 * hundred points at which a fault can occur, so all of them can be tried.
 *
 * The search does not cover three faults, larger clusters, clock drift, crashes of the journal or
 * the store, or every way to tear a write. It compares states by a 53-bit hash, so an unlikely
 * collision would make it skip a state.
 */
import { VARIANTS, type Variant } from '@lisping/test-support/variants';
import { SearchStats, VariantSearch, type Branch, type FailingSchedule } from './variant-search.ts';

export interface SearchOptions {
  /**
   * The maximum number of faults per schedule: 0, 1 or 2. Each variant limits the pairs it tries.
   */
  readonly depth: number;
  /** The names of the variants to search. Defaults to all. */
  readonly variants?: readonly string[];
  /** Called after the first stage of each variant, and after each branch. */
  readonly onStep?: (step: SearchStep) => void;
}

/** Selects a shard of the second stage. */
export interface ShardOptions {
  /** The search extends the branches `shard`, `shard + shards`, `shard + 2 * shards` and so on. */
  readonly shard?: number;
  readonly shards?: number;
  /** The result of {@link searchSingleFaults}. If given, the first stage is skipped. */
  readonly open?: OpenBranches;
}

/** By variant name: the single-fault schedules to extend. Plain data that threads can share. */
export type OpenBranches = Readonly<Record<string, readonly Branch[]>>;

/** One finished unit of the search. The counts are not cumulative. */
export interface SearchStep {
  readonly variant: string;
  /** The branch number, or -1 for the first stage. */
  readonly branch: number;
  /** The number of branches in this variant. */
  readonly branches: number;
  readonly schedules: number;
  /** Distinct states from which the search branches with another fault. */
  readonly states: number;
  /** Schedules that reached a visited state and are not extended beyond it. */
  readonly pruned: number;
  readonly events: number;
  /** The schedule that violated an invariant and ended the search, if any. */
  readonly failing: FailingSchedule | null;
}

/**
 * Tries every placement of up to `depth` faults, and stops at the first invariant violation.
 * Results are reported through `onStep`.
 *
 * @example
 * let schedules = 0;
 * exhaustiveSearch({ depth: 1, onStep: (step) => void (schedules += step.schedules) });
 */
export function exhaustiveSearch(options: SearchOptions & ShardOptions): void {
  const open = options.open ?? searchSingleFaults(options);
  if (open === null) return;
  for (const variant of selectedVariants(options)) {
    if (!extendBranches(variant, open[variant.name] ?? [], options)) return;
  }
}

/**
 * Runs the first stage. Returns the branches to extend, or `null` after a violation. This stage can
 * be divided only by variant, because the schedules of a variant share one set of visited states.
 */
export function searchSingleFaults(options: SearchOptions): OpenBranches | null {
  const open: Record<string, readonly Branch[]> = {};
  for (const variant of selectedVariants(options)) {
    const stats = new SearchStats();
    const branches = new VariantSearch(variant).firstStage(stats, options.depth);
    reportStep(options, variant, { branch: -1, branches: branches.length }, stats);
    if (stats.failing !== null) return null;
    open[variant.name] = branches;
  }
  return open;
}

function selectedVariants({ variants }: SearchOptions): readonly Variant[] {
  return VARIANTS.filter(({ name }) => variants === undefined || variants.includes(name));
}

/** Extends this shard's branches. Returns `false` after a violation. */
function extendBranches(
  variant: Variant,
  branches: readonly Branch[],
  options: SearchOptions & ShardOptions,
): boolean {
  const { shard = 0, shards = 1 } = options;
  const search = new VariantSearch(variant);
  for (let number = shard; number < branches.length; number += shards) {
    const stats = new SearchStats();
    search.extend(branches[number]!, stats);
    reportStep(options, variant, { branch: number, branches: branches.length }, stats);
    if (stats.failing !== null) return false;
  }
  return true;
}

function reportStep(
  { onStep }: SearchOptions,
  { name: variant }: Variant,
  position: Pick<SearchStep, 'branch' | 'branches'>,
  { schedules, states, pruned, events, failing }: SearchStats,
): void {
  onStep?.({ variant, ...position, schedules, states, pruned, events, failing });
}
