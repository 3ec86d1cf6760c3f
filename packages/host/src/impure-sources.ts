// Intercepts the impure sources: the clock and the random generators. This has two uses:
//
// - `substituteSources` gives a program fixed values while it is evaluated.
// - `takeImpureSource` tells whether a source was used. The planner calls filters to skip partitions, and must know if a
//   filter's result depends on more than its row.
import crypto from 'node:crypto';
import type { ImpureSource } from '@lisping/core';
import { replaceClock } from './clock.ts';
import { RESULT_REPLACERS, type FixedSources } from './fixed-sources.ts';
import { replaceCalls } from './intercept.ts';
import { syncImports } from './sync-imports.ts';

/**
 * The fixed values in use, or null while the real sources apply. The intercepted functions read this variable on each
 * call, since a program may keep such a function beyond its evaluation.
 */
let substitute: FixedSources | null = null;
let lastSource: ImpureSource | null = null;

/** Answers from `sources` until the returned function is called. `prepareHost` has already called `interceptCrypto`. */
export function substituteSources(sources: FixedSources): () => void {
  const restore = interceptClockAndMath();
  substitute = sources;
  return () => {
    substitute = null;
    restore();
  };
}

/** Returns which of the clock and a random generator was used last since the previous call, or null if neither was. */
export function takeImpureSource(): ImpureSource | null {
  const source = lastSource;
  lastSource = null;
  return source;
}

/** Calls `work`, during which `takeImpureSource` sees every source, even if `prepareHost` has not run on this thread. */
export function observingImpureSources<T>(work: () => T): T {
  const restores = [interceptClockAndMath(), interceptCrypto()];
  syncImports();
  try {
    return work();
  } finally {
    for (const restore of restores) restore();
    syncImports();
  }
}

/** Replaces `Date` and `Math.random`, and returns a function that restores them. A replaced `Date` is slow. */
function interceptClockAndMath(): () => void {
  const { now } = Date;
  const { random } = Math;
  const restoreClock = replaceClock(() => {
    lastSource = 'clock';
    return substitute?.now() ?? now();
  });
  Math.random = () => {
    lastSource = 'random';
    return substitute?.fraction() ?? random();
  };
  return () => {
    restoreClock();
    Math.random = random;
  };
}

/** Replaces the synchronous random functions of `crypto`, and returns a function that restores them. */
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
