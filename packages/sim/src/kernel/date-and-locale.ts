/**
 * Changes the date and the default locale for the duration of a call. Two runs in one process
 * share both, so a determinism check would miss code that reads them. The check therefore runs its
 * second execution under this shift.
 */
import { replaceDefaultLocale } from '@lisping/bundle/default-locale';

/** Chosen so that the year, month, day, weekday, hour, minute and second all change. */
const DATE_SHIFT_MS = (((400 * 24 + 7) * 60 + 13) * 60 + 17) * 1000 + 123;

/** Calls the synchronous function `work` with a shifted date and another default locale. */
export function withOtherDateAndLocale<T>(work: () => T): T {
  const { now } = globalThis.Date;
  const restoreLocale = replaceDefaultLocale(otherLocale);
  const restoreClock = replaceClock(() => now() + DATE_SHIFT_MS);
  try {
    return work();
  } finally {
    restoreClock();
    restoreLocale();
  }
}

/** Makes `Date` read the time from `now`, and returns a function that restores it. */
export function replaceClock(now: () => number): () => void {
  const Real = globalThis.Date;
  globalThis.Date = new Proxy(Real, {
    get: (target, name): unknown => (name === 'now' ? now : Reflect.get(target, name)),
    apply: () => new Real(now()).toString(),
    construct: (target, args, newTarget): object =>
      Reflect.construct(target, args.length === 0 ? [now()] : args, newTarget) as object,
  });
  return () => void (globalThis.Date = Real);
}

const { Collator } = Intl;
let cachedLocale: string | null = null;

/**
 * Danish differs visibly from English: it sorts capitals first and "aa" and "ä" last, and it
 * prints 1.234,5. The lookup is lazy because it loads the ICU tables.
 */
function otherLocale(): string {
  return (cachedLocale ??= new Collator().resolvedOptions().locale.startsWith('da') ? 'en' : 'da');
}
