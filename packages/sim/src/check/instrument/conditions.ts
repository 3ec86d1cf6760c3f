// Controls what a task can observe besides its input: random numbers, the clock, timers, the locale
// and the host.
import crypto from 'node:crypto';
import {
  captureStack,
  hasOwnRandom,
  intercept,
  isSyncingImports,
  replaceCalls,
  syncImports,
} from '@lisping/runtime/host';
import {
  Draws,
  replaceClock,
  replaceDefaultLocale,
  replaceTimeOrigin,
} from '@lisping/runtime/host/instruments';
import { replaceHost, type Host } from './host.ts';
import { advanceTimers } from './timers.ts';

export interface Conditions {
  /** The first result of `Math.random()`. It also seeds the others. */
  readonly random: number;
  /** The first reading of the clock. Each reading advances it by 1 ms. */
  readonly now: number;
  readonly locale: string;
  /**
   * The extra time that passes before each reading of the clock or a timer, as on a machine that
   * stalls.
   */
  readonly stallMs: number;
  /** Null for the real host. */
  readonly host: Host | null;
}

/**
 * A `timer` is `performance.now()` or the like. The results of `crypto` are observed, but not
 * controlled.
 */
export type Source = 'random' | 'now' | 'locale' | 'crypto' | 'timer' | 'host';

const CRYPTO_FUNCTIONS = [
  'randomUUID',
  'randomUUIDv7',
  'randomBytes',
  'randomInt',
  'randomFillSync',
  'getRandomValues',
];
/** Keeps the clock within the range of a `Date`. */
const STALLED_MS_MAX = 8e15;
const RANDOM_STEPS = 2 ** 30;

export function usualConditions(): Conditions {
  return { random: 0.5, now: Date.now(), locale: 'en-US', stallMs: 0, host: null };
}

/** The values that some conditions give, in order. */
class Readings {
  readonly conditions: Conditions;
  #draws: Draws | undefined;
  #drawn = 0;
  #ticks = 0;

  constructor(conditions: Conditions) {
    this.conditions = conditions;
  }

  random(): number {
    const { random } = this.conditions;
    if (this.#drawn++ === 0) return random;
    this.#draws ??= new Draws(String(random), 'Math.random');
    return this.#draws.below(RANDOM_STEPS, this.#drawn) / RANDOM_STEPS;
  }

  now(): number {
    return this.conditions.now + this.#ticks++;
  }
}

/**
 * Replaces the built-in sources with functions that follow the current `Conditions`. They are
 * installed once and then switched with `apply`, since a job may keep a reference such as
 * `const { now } = Date`.
 */
export class ConditionControl {
  readonly #onUse: (source: Source) => void;
  readonly #isJobRunning: () => boolean;
  #readings = new Readings(usualConditions());
  /**
   * The sum of all stalls. It outlives `#readings`, so that a deadline from the top level of a job
   * file passes in a later call.
   */
  #stalledMs = 0;

  /**
   * While `isJobRunning` returns false, the host is the real one. Lisping names its temporary files
   * by its process id, and other runs remove the files of a process that does not exist.
   */
  constructor(onUse: (source: Source) => void, isJobRunning: () => boolean = () => true) {
    this.#onUse = onUse;
    this.#isJobRunning = isJobRunning;
  }

  /**
   * Replaces the built-in functions, and returns a function that restores them. A named import of
   * `pid` is a plain value: it follows only the conditions that apply at this call, and its reads
   * are not observed. `onDateAccess` is as for `replaceClock`.
   */
  install(onDateAccess?: () => void): Restore {
    const use = this.#onUse;
    const undo = [
      ...(hasOwnRandom()
        ? []
        : [replaceCalls(Math, 'random', () => (use('random'), this.#readings.random()))]),
      replaceClock(() => (use('now'), this.#readings.now() + this.#stall()), onDateAccess),
      replaceTimeOrigin(),
      replaceDefaultLocale(() => (use('locale'), this.#readings.conditions.locale)),
      ...[crypto, crypto.webcrypto].flatMap((owner) =>
        CRYPTO_FUNCTIONS.map((name) => intercept(owner, name, () => use('crypto'))),
      ),
      advanceTimers(() => (use('timer'), this.#stall())),
      replaceHost(() => this.#readHost()),
    ];
    syncImports();
    return () => {
      for (const restore of undo.toReversed()) restore();
      syncImports();
    };
  }

  /**
   * Applies conditions until the returned function is called. It is cheap enough for a single row.
   */
  apply(conditions: Conditions): Restore {
    const outer = this.#readings;
    this.#readings = new Readings(conditions);
    return () => {
      this.#readings = outer;
    };
  }

  #readHost(): Host | null {
    const { host } = this.#readings.conditions;
    if (isSyncingImports()) return host;
    if (!this.#isJobRunning()) return null;
    this.#onUse('host');
    return host;
  }

  /** Stalls once if the conditions say so, and returns how far the time is ahead. */
  #stall(): number {
    const { stallMs } = this.#readings.conditions;
    if (stallMs === 0) return 0;
    this.#stalledMs = Math.min(this.#stalledMs + stallMs, STALLED_MS_MAX);
    return this.#stalledMs;
  }
}

/** Undoes a change to the globals of this thread. */
export type Restore = () => void;

/** Calls `work`, and then undoes the changes in reverse order. */
export function thenRestore<T>(changes: readonly Restore[], work: () => T): T {
  try {
    return work();
  } finally {
    for (const restore of changes.toReversed()) restore();
  }
}

/** Calls `work` under the conditions. `uses` has the stack of the first use of each source. */
export function withConditions<T>(
  conditions: Conditions,
  work: () => T,
): { readonly result: T; readonly uses: ReadonlyMap<Source, Error> } {
  const uses = new Map<Source, Error>();
  const control = new ConditionControl((source) => {
    if (!uses.has(source)) uses.set(source, captureStack());
  });
  return { result: thenRestore([control.apply(conditions), control.install()], work), uses };
}
