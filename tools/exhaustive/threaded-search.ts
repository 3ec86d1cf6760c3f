// Distributes the exhaustive search over worker threads and aggregates their results. The result
// depends neither on the number of threads nor on the order in which they finish.
import { supervise, type Supervised } from '@lisping/runtime/local';
import { VARIANTS } from '@lisping/test-support/variants';
import { SIMULATION_LIMITS } from '../../packages/sim/src/simulator/run/thread-limits.ts';
import type { OpenBranches, SearchStep } from './exhaustive-search.ts';
import type { FailingSchedule } from './variant-search.ts';
import type { ExhaustiveTask } from './worker.ts';

/** Search statistics for one cluster variant. */
interface VariantCounts {
  readonly variant: string;
  readonly schedules: number;
  /** Distinct states from which the search branched with one more fault. */
  readonly states: number;
  /** Schedules cut short because they reached a state that was already visited. */
  readonly pruned: number;
  readonly events: number;
}

/** The statistics up to the first failing schedule, and that schedule if there is one. */
export interface ExhaustiveResult {
  readonly variants: readonly VariantCounts[];
  readonly failing: (FailingSchedule & { readonly variant: string }) | null;
}

interface Progress {
  readonly variant: string;
  /** Variants whose schedules with at most one fault are all done. */
  readonly jobs: Fraction;
  readonly branches: Fraction;
}

interface Fraction {
  readonly done: number;
  readonly total: number;
}

/**
 * Tries every placement of up to `depth` faults, in two stages. The first stage divides the
 * variants among the threads and tries at most one fault. The second divides the branches left
 * open.
 */
export function searchExhaustively(
  depth: number,
  threads: number,
  onProgress: (progress: Progress) => void,
): Promise<ExhaustiveResult> {
  return new ThreadedSearch(threads, onProgress).run(depth);
}

class ThreadedSearch {
  private readonly log = new StepLog();
  private readonly threads: number;
  private readonly onProgress: (progress: Progress) => void;
  private workers: Supervised<OpenBranches | null>[] = [];

  constructor(threads: number, onProgress: (progress: Progress) => void) {
    this.threads = threads;
    this.onProgress = onProgress;
  }

  async run(depth: number): Promise<ExhaustiveResult> {
    const { threads } = this;
    const names = VARIANTS.map(({ name }) => name);
    const shares = Array.from({ length: threads }, (_, shard) =>
      names.filter((_name, i) => i % threads === shard),
    ).filter((variants) => variants.length > 0);
    const open = await this.all(
      shares.map((variants): ExhaustiveTask => ({ stage: 'first', depth, variants })),
    );
    if (this.log.failing === null && depth > 1) await this.rest(depth, joined(open));
    return this.log.reply();
  }

  private async rest(depth: number, open: OpenBranches): Promise<void> {
    const shards = this.threads;
    const tasks = Array.from({ length: shards }, (_, shard): ExhaustiveTask => {
      return { stage: 'rest', depth, shard, shards, open };
    });
    await this.all(tasks);
  }

  private async stop(): Promise<void> {
    await Promise.all(this.workers.map((worker) => worker.stop()));
  }

  /** Runs the tasks in parallel until all finish or the first failing schedule is known. */
  private async all(tasks: readonly ExhaustiveTask[]): Promise<(OpenBranches | null)[]> {
    const { log } = this;
    log.begin();
    const settled = new Promise<[]>((resolve, reject) => {
      const onStep = (task: ExhaustiveTask, shard: number, step: SearchStep): void => {
        log.add(shard, step);
        this.onProgress(log.progressOf(step));
        if (task.stage !== 'rest' || !log.isSettled(task.shards)) return;
        this.stop().then(() => resolve([]), reject);
      };
      this.workers = tasks.map((task, shard) =>
        this.start(task, (step) => onStep(task, shard, step)),
      );
    });
    const ended = Promise.all(this.workers.map((worker) => worker.result));
    try {
      return await Promise.race([ended, settled]);
    } catch (error) {
      await this.stop();
      throw error;
    } finally {
      // A stopped worker rejects its result, which is expected here.
      ended.catch(() => undefined);
    }
  }

  private start(
    task: ExhaustiveTask,
    onProgress: (step: SearchStep) => void,
  ): Supervised<OpenBranches | null> {
    const entry = new URL('worker.ts', import.meta.url);
    const limits = { jobOutput: process.stderr, resourceLimits: SIMULATION_LIMITS };
    return supervise(entry, task, { onProgress, ...limits });
  }
}

function joined(shares: readonly (OpenBranches | null)[]): OpenBranches {
  return Object.fromEntries(shares.flatMap((share) => Object.entries(share ?? {})));
}

/** Collects the steps that the workers report, by variant and branch. */
class StepLog {
  private readonly variants = new Map<string, Map<number, SearchStep>>(
    VARIANTS.map(({ name }) => [name, new Map<number, SearchStep>()]),
  );
  /** The latest step from each worker of the current stage. */
  private last: (SearchStep | undefined)[] = [];

  /** Starts a new stage. */
  begin(): void {
    this.last = [];
  }

  add(shard: number, step: SearchStep): void {
    this.variants.get(step.variant)?.set(step.branch, step);
    this.last[shard] = step;
  }

  progressOf({ variant, branches }: SearchStep): Progress {
    const steps = [...(this.variants.get(variant)?.values() ?? [])];
    const done = steps.filter(({ branch }) => branch >= 0).length;
    const jobs = [...this.variants.values()].filter((steps) => steps.size > 0).length;
    return {
      variant,
      jobs: { done: jobs, total: this.variants.size },
      branches: { done, total: done === 0 ? 0 : branches },
    };
  }

  private steps(): SearchStep[] {
    return [...this.variants.values()].flatMap((steps) => [...steps.values()]);
  }

  /** Whether no earlier failure can appear: every worker is past the first one or has failed. */
  isSettled(threads: number): boolean {
    const { failing } = this;
    if (failing === null) return false;
    for (let shard = 0; shard < threads; shard++) {
      const step = this.last[shard];
      if (step === undefined) return false;
      if (step.failing === null && this.position(step) + threads <= this.position(failing))
        return false;
    }
    return true;
  }

  /** The position of a step in a single-threaded search, which runs the whole first stage first. */
  private position({ variant, branch }: SearchStep): number {
    const order = [...this.variants.keys()].indexOf(variant);
    return branch < 0 ? order : (order + 1) * 1e9 + branch;
  }

  /** The earliest step that violates an invariant. */
  get failing(): SearchStep | null {
    const failing = this.steps().filter((step) => step.failing !== null);
    const [first] = failing.sort((a, b) => this.position(a) - this.position(b));
    return first ?? null;
  }

  /** Counts only up to the first failing schedule, although other workers may have gone further. */
  reply(): ExhaustiveResult {
    const { failing: first } = this;
    const end = first === null ? Number.POSITIVE_INFINITY : this.position(first);
    const variants: VariantCounts[] = [];
    for (const [variant, steps] of this.variants) {
      const counted = [...steps.values()].filter((step) => this.position(step) <= end);
      if (counted.length === 0) continue;
      variants.push({
        variant,
        schedules: sum(counted, (step) => step.schedules),
        states: sum(counted, (step) => step.states),
        pruned: sum(counted, (step) => step.pruned),
        events: sum(counted, (step) => step.events),
      });
    }
    const failing = first?.failing ?? null;
    return {
      variants,
      failing: first === null || failing === null ? null : { ...failing, variant: first.variant },
    };
  }
}

function sum(steps: readonly SearchStep[], of: (step: SearchStep) => number): number {
  return steps.reduce((total, step) => total + of(step), 0);
}
