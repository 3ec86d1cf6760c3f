// The rules with which `lisping check` tests one of the user's functions in one task. The rules
// make extra calls, called probes, whose results the run never uses:
//
// - Repeat: probe a row twice. This finds `(row) => next++`, and a function that modifies its row.
// - Replay: probe the task's first rows again later. This finds
//   `(row) => (max = Math.max(max, row.price))`.
// - Reorder: probe a row after another predecessor. This finds the forward fill
//   `(row) => (last = row.price ?? last)`, in which only the rows with a gap depend on the row
//   before.
// - Compare with a shadow instance, which is another evaluation of the job file that has seen other
//   rows. This finds a cache whose key omits a column on which the result depends.
// - Vary: if the function has read a source (the clock, a timer, random numbers, the locale or the
//   host) or an environment variable, probe shadow instances under other values. This finds
//   `(row) => Date.now() - row.start`.
import {
  errorAt,
  recordText,
  type Invocation,
  type RecordRef,
  type UserFunction,
} from '@lisping/core';
import { mixKey } from '@lisping/runtime/host/instruments';
import { Uses, type Monitor } from '../engine/monitor.ts';
import type { Finding } from '../properties/invariance.ts';
import { recordsAt, snapshot } from '../records.ts';
import type { Check } from '../request.ts';
import type { Counterexample, PropertyName } from '../result.ts';
import {
  detach,
  differ,
  fingerprintOf,
  runProbe,
  show,
  silence,
  showChange,
  type ProbeResult,
} from './probe.ts';
import type { Dependence, ShadowInstances } from './shadow-instances.ts';

/**
 * In each pass, a function is probed twice on each of its first rows, up to this many. With
 * `--sample all`, there is no limit.
 */
export const REPEATED_ROWS = 1000;
/**
 * In each task, a function's first rows, up to this many, are remembered and probed again later.
 */
const REPLAYED_ROWS = 16;
/**
 * One row in this many is also given to a shadow instance. It is prime, to avoid aliasing with
 * periodic input.
 */
const SHADOW_INTERVAL = 127;

export const STATE_HINT =
  'Keep no variables between the calls of a function: each task has its own, and sees only some of the rows. Use distinct(), aggregate() or flatMapGroups() for what spans rows.';

const START_HINT =
  'The start() of a fold must create the whole accumulator, as in `start: () => ({ total: 0, items: [] })`. If it returns or spreads a constant, all accumulators share the arrays and objects in that constant.';

/** Returns the hint for a function that keeps state, with the variables that have changed. */
export function stateHint(shadows: ShadowInstances): string {
  const names = shadows.findChangedVariables().map((name) => `\`${name}\``);
  if (names.length === 0) return STATE_HINT;
  return `The program changes ${names.join(' and ')} while it runs, which may be the cause. If that is a cache, its key must have every column on which the cached value depends. ${STATE_HINT}`;
}

/** What the functions of a pass share. */
export interface RuleContext extends Pick<Check, 'locate'> {
  readonly monitor: Monitor;
  readonly shadows: ShadowInstances;
  /** The number of calls of each function in this pass, by its id. */
  readonly calls: number[];
  /** The number of a function's first rows in this pass that get every rule. */
  readonly repeatedRows: number;
  /** Records the failure of a property, and throws to end the task. */
  readonly fail: (name: PropertyName, finding: Finding) => never;
}

/** One of a task's first rows, with the result of its first probe, which `replay` expects again. */
interface Remembered {
  readonly invocation: Invocation;
  readonly outcome: ProbeResult;
  readonly record: RecordRef | undefined;
}

export class FunctionAudit {
  readonly #id: number;
  readonly #function: UserFunction;
  readonly #context: RuleContext;
  readonly #uses: Uses;
  readonly #remembered: Remembered[] = [];
  /** The rows that the function has received in this task. */
  #rows = 0;
  /** The value of `#rows` at the last call of `takeRows`. */
  #rowsTaken = 0;
  /**
   * The row count at which `replay` runs next. It doubles each time, so that replays cost little in
   * a long task.
   */
  #nextReplay = 2;

  constructor(id: number, userFunction: UserFunction, context: RuleContext) {
    this.#id = id;
    this.#function = userFunction;
    this.#context = context;
    this.#uses = new Uses('function', userFunction.site);
  }

  /** Makes `call`, the real call of the function, and applies the rules before and after it. */
  watch<T>(invocation: Invocation, call: () => T): T {
    const { monitor, calls, shadows, repeatedRows } = this.#context;
    const callsInPass = calls[this.#id] ?? 0;
    calls[this.#id] = callsInPass + 1;
    monitor.meter.tick();
    if (this.#rows++ < REPLAYED_ROWS || callsInPass < repeatedRows)
      this.#repeat(detach(invocation));
    const result = monitor.runAs(this.#uses, call);
    if (this.#uses.recent.size > 0) {
      this.#vary(this.#uses, silence(invocation));
      this.#uses.recent.clear();
    }
    // After `const now = Date.now()` at the top level of the job file, any call may depend on the
    // clock without reading it. So every row is tested, but with only one variation of each source,
    // to limit the cost.
    if (monitor.usesOfEvaluation.recent.size > 0)
      this.#vary(monitor.usesOfEvaluation, silence(invocation), 1);
    // The value of an environment variable may also have been stored, so every row is tested with
    // one other value.
    if (monitor.variablesRead.size > 0)
      this.#reject(
        shadows.varyVariables(this.#id, silence(invocation), this.#function, 1),
        invocation,
      );
    const isPowerOfTwo = this.#rows === this.#nextReplay;
    if (isPowerOfTwo) {
      this.#nextReplay *= 2;
      this.replay();
    }
    if (isPowerOfTwo || this.#rows % SHADOW_INTERVAL === 0)
      this.#compareWithShadow(silence({ ...invocation, wholeGroup: undefined }));
    return result;
  }

  /**
   * Returns the number of rows that the function has received since the last call of this method.
   */
  takeRows(): number {
    const rows = this.#rows - this.#rowsTaken;
    this.#rowsTaken = this.#rows;
    return rows;
  }

  /**
   * Probes the remembered rows again, and fails if a result has changed. A stateful function may
   * return the same result twice in succession, but a different one after it has seen other rows.
   */
  replay(): void {
    this.#probeAgain(this.#remembered);
  }

  /** Probes `current` after one of the task's first rows, instead of after the row before it. */
  #reorder(current: Remembered): void {
    // The last remembered row may be the real predecessor. A hash avoids aliasing with periodic
    // input.
    const choices = this.#remembered.length - 1;
    if (choices < 1) return;
    const other = this.#remembered[(mixKey(this.#id, this.#rows) >>> 0) % choices];
    if (other !== undefined) this.#probeAgain([other, current]);
  }

  #probeAgain(rows: readonly Remembered[]): void {
    for (const { invocation, outcome, record } of rows) {
      const again = this.#probe(invocation);
      if (!differ(outcome, again)) continue;
      this.#fail('state', record, {
        message: `${this.#name} keeps state between calls: it gave another result for ${this.#describe(invocation)} after other ${this.#function.unit}s`,
        hint: this.#stateHint(),
        outputs: [
          { label: 'at first', ...outcome.excerpt },
          { label: 'later', ...again.excerpt },
        ],
      });
    }
    this.#uses.recent.clear();
  }

  /**
   * Fails if a shadow instance returns a different result for a row. This detects a cache with the
   * wrong key, which consistently returns the result of an earlier row, and so passes the other
   * rules.
   */
  #compareWithShadow(invocation: Invocation): void {
    const { monitor, shadows } = this.#context;
    const own = this.#probe(invocation);
    const shadow = shadows.probeUnchanged(this.#id, invocation);
    if (own.hasThrown || shadow === null || !differ(own, shadow)) return;
    this.#fail('state', monitor.where(), {
      message: `${this.#name} keeps state between calls: its result for ${this.#describe(invocation)} depends on the ${this.#function.unit}s before it`,
      hint: this.#stateHint(),
      outputs: [
        { label: 'in this task', ...own.excerpt },
        { label: 'in another task', ...shadow.excerpt },
      ],
    });
  }

  /**
   * Probes a row twice, and fails if the function modifies the row, returns two different results,
   * or depends on a source or an environment variable. It then reorders the row, and remembers the
   * first rows for `replay`.
   */
  #repeat(invocation: Invocation): void {
    const { monitor, shadows } = this.#context;
    const { row } = invocation;
    const before = fingerprintOf(row);
    const copy = snapshot(row);
    const first = this.#probe(invocation);
    // An exception is not reported here. Either the real call throws it too, or the probe has
    // failed only because it got just the first rows of a large group.
    if (first.hasThrown) return;
    if (fingerprintOf(row) !== before) {
      const message = `${this.#name} changed the row ${showChange(recordText(copy), recordText(row))}`;
      this.#fail('purity', monitor.where(), { code: 'LISPING_E_ROW_MODIFIED', message });
    }
    const second = this.#probe(invocation);
    // Test the sources first: "depends on the clock" is a more useful message than "gave two
    // results".
    this.#vary(this.#uses, invocation);
    this.#vary(monitor.usesOfEvaluation, invocation);
    this.#uses.recent.clear();
    if (differ(first, second)) {
      this.#fail('purity', monitor.where(), {
        code: 'LISPING_E_IMPURE',
        message: `${this.#name} gave two results for ${this.#describe(invocation)}`,
        ...(this.#function.isFold && { hint: this.#stateHint() }),
        outputs: [
          { label: 'first call', ...first.excerpt },
          { label: 'second call', ...second.excerpt },
        ],
      });
    }
    this.#reject(shadows.varyVariables(this.#id, invocation, this.#function), invocation);
    const current = {
      invocation: { ...invocation, row: copy },
      outcome: first,
      record: monitor.where(),
    };
    this.#reorder(current);
    if (this.#remembered.length < REPLAYED_ROWS) this.#remembered.push(current);
  }

  /**
   * Fails if the result depends on a source in `uses`. Merely reading a source, as for logging, is
   * allowed.
   */
  #vary(uses: Uses, invocation: Invocation, variations?: number): void {
    this.#reject(
      this.#context.shadows.varySources(this.#id, invocation, uses, variations),
      invocation,
    );
  }

  /** Reports `dependence` as a failure, unless it is null. */
  #reject(dependence: Dependence | null, invocation: Invocation): void {
    if (dependence === null) return;
    const { property, cause, hint, where, outputs } = dependence;
    const message = `The result of ${this.#name} depends on ${cause}, for ${this.#describe(invocation)}`;
    const finding = { message, hint, outputs, ...(where && { where }) };
    this.#fail(property, this.#context.monitor.where(), finding);
  }

  #probe(invocation: Invocation): ProbeResult {
    const { monitor } = this.#context;
    const tick = (): void => monitor.outside(() => {});
    tick();
    return monitor.runAs(this.#uses, () => runProbe(this.#function, invocation, tick));
  }

  #fail(
    name: PropertyName,
    record: RecordRef | undefined,
    {
      outputs = [],
      ...finding
    }: Omit<Finding, 'status'> & Partial<Pick<Counterexample, 'outputs'>>,
  ): never {
    const where = this.#context.locate(errorAt(this.#function.site));
    const counterexample = { records: recordsAt(record), outputs };
    return this.#context.fail(name, {
      status: 'failed',
      ...(where && { where }),
      ...finding,
      counterexample,
    });
  }

  /** A probe of a fold also calls its `start`, which is the usual cause of state there. */
  #stateHint(): string {
    return this.#function.isFold ? `${START_HINT} ${STATE_HINT}` : stateHint(this.#context.shadows);
  }

  get #name(): string {
    return `${this.#function.method}()`;
  }

  #describe({ row }: Invocation): string {
    return `the ${this.#function.unit} ${show(row)}`;
  }
}
