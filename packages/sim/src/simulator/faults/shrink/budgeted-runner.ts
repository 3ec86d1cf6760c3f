/**
 * Runs the candidates that the shrinking passes propose, and keeps the last one that reproduces the
 * failure. The budget is counted in simulated events, so the result does not depend on the
 * machine's speed.
 */
export abstract class BudgetedRunner<Case> {
  /** The smallest case so far that reproduces the failure. */
  best: Case;
  /** In events. */
  budget: number;
  /** In events. A subclass adds the cost of each run. */
  spent = 0;
  /** A subclass sets it to end the search early. */
  protected stopped = false;

  constructor(first: Case, budget: number) {
    this.best = first;
    this.budget = budget;
  }

  /** Whether the candidate reproduces the failure. Runs it even if the budget is spent. */
  abstract fails(candidate: Case): boolean;

  /** True once the budget is spent or the search has been stopped. */
  get exhausted(): boolean {
    return this.stopped || this.spent >= this.budget;
  }

  /** Runs the candidate. If it reproduces the failure, it becomes the new `best`. */
  accepts(candidate: Case): boolean {
    if (this.exhausted || !this.fails(candidate)) return false;
    this.best = candidate;
    return true;
  }

  /** Like `accepts`, for `best` with this change. */
  improves(change: Partial<Case>): boolean {
    return this.accepts({ ...this.best, ...change });
  }
}
