// Controls what a task can observe besides its input: random numbers, the clock and the locale.
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { replaceClock } from '@lisping/bundle/clock';
import { Draws } from '@lisping/bundle/random';
import { replaceDefaultLocale } from '@lisping/bundle/default-locale';
import { intercept } from '@lisping/bundle/intercept';

export interface Conditions {
  /** The first result of `Math.random()`. It also seeds the others. */
  readonly random: number;
  /** The first reading of the clock. Each reading advances it by 1 ms. */
  readonly now: number;
  readonly locale: string;
}

/** The results of `crypto` are observed, but not controlled. */
export type Source = keyof Conditions | 'crypto';

const CRYPTO_FUNCTIONS = [
  'randomUUID',
  'randomBytes',
  'randomInt',
  'randomFillSync',
  'getRandomValues',
];
const RANDOM_STEPS = 2 ** 30;

/** Calls `work` under the conditions. `uses` has the stack of the first use of each source. */
export function withConditions<T>(
  { random, now, locale }: Conditions,
  work: () => T,
): { readonly result: T; readonly uses: ReadonlyMap<Source, Error> } {
  const uses = new Map<Source, Error>();
  const use = (source: Source): void => void (uses.has(source) || uses.set(source, new Error()));
  const draws = new Draws(String(random), 'Math.random');
  const original = Math.random;
  let [drawn, ticks] = [0, 0];
  Math.random = () => {
    use('random');
    return drawn++ === 0 ? random : draws.below(RANDOM_STEPS, drawn) / RANDOM_STEPS;
  };
  const undo = [
    replaceClock(() => (use('now'), now + ticks++)),
    replaceDefaultLocale(() => (use('locale'), locale)),
    ...[crypto, crypto.webcrypto].flatMap((owner) =>
      CRYPTO_FUNCTIONS.map((name) => intercept(owner, name, () => use('crypto'))),
    ),
  ];
  syncBuiltinESMExports();
  try {
    return { result: work(), uses };
  } finally {
    Math.random = original;
    undo.forEach((restore) => restore());
    syncBuiltinESMExports();
  }
}
