// Intercepts the impure sources: the clock and the random generators. This has two uses:
//
// - `substituteSources` gives a program fixed values while it is evaluated.
// - `takeImpureSource` tells whether a source was used. The planner calls filters to skip
//   partitions, and must know if a filter's result depends on more than its row.
import crypto from 'node:crypto';
import type { ImpureSource } from '@lisping/core';
import { replaceClock } from './clock.ts';
import { RESULT_REPLACERS, type FixedSources } from './fixed-sources.ts';
import { replaceCalls } from './intercept.ts';
import { syncImports } from './sync-imports.ts';

/**
 * The fixed values in use, or null while the real sources apply. The intercepted functions read
 * this variable on each call, since a program may keep such a function beyond its evaluation.
 */
let substitute: FixedSources | null = null;
let lastSource: ImpureSource | null = null;
const randomsOfJob = new WeakSet<() => number>();

/**
 * Returns true if the job has replaced `Math.random` while it was evaluated. The function is then
 * part of its code.
 */
export function hasOwnRandom(): boolean {
  return randomsOfJob.has(Math.random);
}

/**
 * Answers from `sources` until the returned function is called. `prepareHost` has already called
 * `interceptCrypto`.
 */
export function substituteSources(sources: FixedSources): () => void {
  // The clock is intercepted again, since a test may have replaced it.
  const restores = [interceptClock(), interceptMath()];
  substitute = sources;
  return () => {
    substitute = null;
    for (const restore of restores) restore();
  };
}

/**
 * Returns which of the clock and a random generator was used last since the previous call, or null
 * if neither was.
 */
export function takeImpureSource(): ImpureSource | null {
  const source = lastSource;
  lastSource = null;
  return source;
}

/**
 * Calls `work`, during which `takeImpureSource` sees every source, even if `prepareHost` has not
 * run on this thread.
 */
export function observingImpureSources<T>(work: () => T): T {
  const restores = [interceptClock(), interceptMath(), interceptCrypto()];
  syncImports();
  try {
    return work();
  } finally {
    for (const restore of restores) restore();
    syncImports();
  }
}

/** Replaces the clock, and returns a function that restores it. */
export function interceptClock(): () => void {
  return replaceClock((previous) => {
    lastSource = 'clock';
    return substitute?.now() ?? previous();
  });
}

/**
 * Replaces `Math.random`, and returns a function that restores it, unless the job has installed its
 * own meanwhile.
 */
export function interceptMath(): () => void {
  const original = Math.random;
  const random = (): number => {
    lastSource = 'random';
    return substitute?.fraction() ?? original();
  };
  Math.random = random;
  return () => {
    if (Math.random === random) Math.random = original;
    else randomsOfJob.add(Math.random);
  };
}

/**
 * Replaces the synchronous random functions of `crypto`, and returns a function that restores them.
 */
export function interceptCrypto(): () => void {
  const restores = [crypto, crypto.webcrypto].flatMap((owner) =>
    Object.entries(RESULT_REPLACERS).map(([name, replaceResult]) =>
      replaceCalls(owner, name, (target, self, args) => {
        lastSource = 'random';
        const result = Reflect.apply(target, self, args);
        // With a callback, there is no result.
        return substitute === null || result === undefined
          ? result
          : replaceResult(substitute, result as never, args);
      }),
    ),
  );
  return () => {
    for (const restore of restores) restore();
  };
}
