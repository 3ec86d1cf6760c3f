// Runs the tasks of a program with instrumented globals, and tracks whether the user's code
// is running. It records which environment variables and sources that code reads, and blocks its
// side effects. A source is a nondeterministic input: the clock, a timer, random numbers, the
// default locale or the host.
//
// For example, if a filter calls `Date.now()`, the monitor adds the source `now` to the filter's
// `Uses`. The caller can then repeat the call under a `Change` of the clock, to see whether the
// result depends on it.
import type { Auditor, Invocation, RecordRef, UserFunction } from '@lisping/core';
import { captureStack, watchReads } from '@lisping/runtime/host';
import { blockSideEffects, type SideEffect } from '@lisping/runtime/host/instruments';
import type { Budget, Meter } from '../budget.ts';
import { CALL_TIMEOUT_MS, guarded, type Tracker } from '../guard.ts';
import {
  ConditionControl,
  thenRestore,
  usualConditions,
  type Restore,
  type Conditions,
  type Source,
} from '../instrument/conditions.ts';
import type { CheckSettings } from '../request.ts';

/**
 * Overrides of the usual conditions (clock, random numbers, locale, host), or of one environment
 * variable.
 */
export interface Change extends Partial<Conditions> {
  readonly variable?: readonly [name: string, value: string];
}

/**
 * The sources that one piece of the user's code has read: a function, or the top level of the job
 * file.
 */
export class Uses {
  /** The stack of the first use of each source. */
  readonly first: Map<Source, Error> = new Map();
  /** The sources that were read since the owner of this object last cleared the set. */
  readonly recent: Set<Source> = new Set();
  readonly code: 'top-level' | 'function';
  /**
   * The stack trace of the call, such as `filter()` or `job()`, to which the function was passed,
   * if known.
   */
  readonly site: string | undefined;

  constructor(code: Uses['code'], site?: string) {
    this.code = code;
    this.site = site;
  }

  add(source: Source): void {
    this.recent.add(source);
    if (!this.first.has(source)) this.first.set(source, captureStack());
  }
}

/**
 * Caps the expected duration of a task. The watchdog detects a hang only after that duration, so a
 * long one delays the detection, whereas a short one makes the watchdog restart a slow task.
 */
const EXPECTED_MS_MAX = 60_000;

export class Monitor implements Auditor {
  readonly meter: Meter;
  readonly usual: Conditions = usualConditions();
  /** The sources that the top-level code of the job file has read. */
  readonly usesOfEvaluation: Uses = new Uses('top-level');
  /** The stack of the first read of each environment variable that was not passed with `--env`. */
  readonly variablesRead: ReadonlyMap<string, Error>;
  /**
   * True if any code in a task, including a format, has read a source other than a timer or the
   * host.
   */
  hasReadSource = false;
  /**
   * The first side effect that was blocked, even if the user's function has caught the resulting
   * error.
   */
  sideEffect: { readonly effect: SideEffect; readonly record: RecordRef | undefined } | undefined;
  /**
   * The user's code that is running, or null in Lisping's code. After a hang, the code that was
   * interrupted.
   */
  running: Uses | null = null;
  readonly #timeoutMs: number;
  readonly #onDateAccess: (() => void) | undefined;
  readonly #variables = { ...process.env };
  readonly #watchedVariables: NodeJS.ProcessEnv;
  readonly #usesById: (Uses | undefined)[] = [];
  readonly #usesBySite = new Map<string, Uses>();
  #tracker: Tracker | undefined;
  readonly #control = new ConditionControl(
    (source) => {
      this.hasReadSource ||= source !== 'timer' && source !== 'host';
      this.running?.add(source);
    },
    () => this.running !== null,
  );

  /** With `onDateAccess`, the class `Date` stays in place. See `replaceClock`. */
  constructor(
    meter: Meter,
    { run: { env }, taskTimeoutMs = CALL_TIMEOUT_MS }: CheckSettings,
    onDateAccess?: () => void,
  ) {
    this.#onDateAccess = onDateAccess;
    this.meter = meter;
    this.#timeoutMs = taskTimeoutMs;
    const isWatched = (name: string): boolean =>
      this.running !== null && name !== 'TZ' && !Object.hasOwn(env, name);
    const { watched, reads } = watchReads(this.#variables, isWatched);
    this.#watchedVariables = watched;
    this.variablesRead = reads;
  }

  /**
   * Runs one task under a watchdog that detects hangs. If the task makes progress but outlasts its
   * budget, the watchdog may start it again with more time, so `task` can be called more than once.
   *
   * @throws `LISPING_E_TASK_STUCK` if the task hangs, or `LISPING_E_TASK_DIED` if it calls
   * `process.exit()`.
   */
  runTask<T>(budget: Budget, change: Change, task: (tracker: Tracker) => T): T {
    const expectedMs = this.meter.toClockMs(Math.min(budget.left, EXPECTED_MS_MAX));
    const rewind = this.meter.checkpoint();
    const start = (tracker: Tracker): T => {
      rewind();
      this.running = null;
      this.#tracker = tracker;
      this.meter.onStep = tracker.step;
      return this.withChange(change, () => task(tracker));
    };
    // The watchdog multiplies the expected duration by 3, so divide by 3 to compensate.
    const run = (): T => guarded(start, this.#timeoutMs, expectedMs / 3);
    return thenRestore(this.#install(change), () => this.#withoutSideEffects(run));
  }

  /**
   * Evaluates the job file between two tasks, under a change. What it reads is recorded in
   * `usesOfEvaluation`.
   */
  async evaluate<T>(change: Change, evaluate: () => Promise<T>): Promise<T> {
    const changes = this.#install(change);
    this.running = this.usesOfEvaluation;
    try {
      return await evaluate();
    } finally {
      this.running = null;
      for (const restore of changes.toReversed()) restore();
    }
  }

  /** Returns the value of an environment variable, without recording a read. */
  variable(name: string): string | undefined {
    return this.#variables[name];
  }

  /**
   * Returns the sources that a function has read in the runs of which this monitor was the auditor,
   * or undefined if those runs have not called it. The sources of a fold include those of its
   * `start` and `merge`.
   */
  sourcesReadBy(id: number, { site }: UserFunction): Source[] | undefined {
    const own = this.#usesById[id];
    return own && [...own.first.keys(), ...(this.#usesBySite.get(site)?.first.keys() ?? [])];
  }

  /**
   * Returns the sources that any of the user's code has read, including the job file's top level.
   */
  sourcesRead(): Source[] {
    const all = [...this.#usesById, ...this.#usesBySite.values(), this.usesOfEvaluation];
    return [...new Set(all.flatMap((uses) => [...(uses?.first.keys() ?? [])]))];
  }

  /** Returns the `Uses` of the functions that were passed to the call with this stack trace. */
  usesAt(site: string): Uses {
    return this.#usesBySite.getOrInsertComputed(site, () => new Uses('function', site));
  }

  /** Returns the record or key that the running task has reached. */
  where(): RecordRef | undefined {
    return this.#tracker?.where();
  }

  /** Calls `work` with a change applied to the usual conditions or to an environment variable. */
  withChange<T>(change: Change, work: () => T): T {
    return thenRestore(this.#apply(change), work);
  }

  /**
   * Calls `work`, and records the sources that it reads in `uses`. With null, `work` counts as
   * Lisping's own code.
   */
  runAs<T>(uses: Uses | null, work: () => T): T {
    const outer = this.running;
    this.running = uses;
    try {
      return work();
    } finally {
      this.running = outer;
    }
  }

  // The methods below implement an `Auditor` that meters and monitors each call, but applies no
  // rules.

  watch<T>(id: number, _invocation: Invocation, call: () => T): T {
    this.meter.tick();
    return this.runAs((this.#usesById[id] ??= new Uses('function')), call);
  }

  asUserCode<T>(site: string, call: () => T): T {
    return this.runAs(this.usesAt(site), call);
  }

  outside<T>(work: () => T): T {
    return this.runAs(null, () => {
      this.meter.tick();
      return work();
    });
  }

  onGrouped(): void {}

  /**
   * Instruments the globals. The control updates the named imports of Node's modules, such as
   * `env`, when it is installed and when it is removed. So it is installed last, and removed after
   * the variables are restored.
   */
  #install(change: Change): Restore[] {
    const restoreVariables = this.#watchVariables();
    return [...this.#apply(change), this.#control.install(this.#onDateAccess), restoreVariables];
  }

  #apply({ variable, ...changed }: Change): Restore[] {
    const conditions = this.#control.apply({ ...this.usual, ...changed });
    return variable === undefined ? [conditions] : [conditions, this.#setVariable(...variable)];
  }

  #setVariable(name: string, value: string): Restore {
    const before = this.#variables[name];
    this.#variables[name] = value;
    return () => {
      if (before === undefined) delete this.#variables[name];
      else this.#variables[name] = before;
    };
  }

  #watchVariables(): Restore {
    const original = process.env;
    process.env = this.#watchedVariables;
    return () => {
      process.env = original;
    };
  }

  /**
   * Calls `work`, and blocks side effects only inside the user's functions. The engine writes files
   * between their calls, and the top level of a job file may have side effects.
   */
  #withoutSideEffects<T>(work: () => T): T {
    return blockSideEffects(
      {
        applies: () => this.running?.code === 'function',
        onBlocked: (effect) => void (this.sideEffect ??= { effect, record: this.where() }),
      },
      work,
    );
  }
}
