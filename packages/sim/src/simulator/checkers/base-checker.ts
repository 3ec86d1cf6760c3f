/** The base class of all checkers. It keeps the first violation and turns it into a verdict. */
import type { Microseconds } from '@lisping/core/protocol';
import type { WorldView } from '../cluster/observer.ts';
import type { CheckContext, Checker, Verdict } from './checker.ts';

export abstract class BaseChecker implements Checker {
  abstract readonly name: string;
  abstract readonly title: string;
  abstract readonly failureTitle: string;
  protected readonly context: CheckContext;
  protected readonly violation: FirstViolation;
  /** The simulated cluster. Null until the run begins. */
  protected world: WorldView | null = null;

  constructor(context: CheckContext) {
    this.context = context;
    this.violation = new FirstViolation(context);
  }

  begin(world: WorldView): void {
    this.world = world;
  }

  verdict(): Verdict {
    return this.violation.verdict();
  }
}

const PASSED: Verdict = { ok: true };

/** Records the first violation of an invariant. Later ones usually follow from it. */
export class FirstViolation {
  private first: Verdict | null = null;
  private readonly context: CheckContext;

  constructor(context: CheckContext) {
    this.context = context;
  }

  report(at: Microseconds, detail: string): void {
    if (this.first !== null) return;
    this.first = { ok: false, detail, at };
    this.context.onViolation();
  }

  /** Returns the violation if there was one, and otherwise a pass with `detail`. */
  verdict(detail?: string): Verdict {
    return this.first ?? (detail === undefined ? PASSED : { ok: true, detail });
  }

  /** Returns the violation if there was one, and otherwise a skip for this reason. */
  skipped(reason: string): Verdict {
    return this.first ?? { ok: true, skipped: true, detail: `skipped (${reason})` };
  }
}
