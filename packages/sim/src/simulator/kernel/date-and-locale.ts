/**
 * Changes the date and the default locale for the duration of a call. Two runs in one process
 * share both, so a determinism check would miss code that reads them. The check therefore runs its
 * second execution under this shift.
 *
 * Making the date and the locale throw, as the sandbox of Temporal's workflows does, would reject
 * code that only parses dates or logs timings. The shift does not change the time zone, so the
 * check misses code that depends on it.
 */
import {
  replaceClock,
  replaceDefaultLocale,
  replaceTimeOrigin,
} from '@lisping/runtime/host/instruments';

/** Chosen so that the year, month, day, weekday, hour, minute and second all change. */
const DATE_SHIFT_MS = (((400 * 24 + 7) * 60 + 13) * 60 + 17) * 1000 + 123;

/** Calls the synchronous function `work` with a shifted date and another default locale. */
export function withOtherDateAndLocale<T>(work: () => T): T {
  const restoreLocale = replaceDefaultLocale(otherLocale);
  const restoreClock = replaceClock((previous) => previous() + DATE_SHIFT_MS);
  const restoreOrigin = replaceTimeOrigin();
  try {
    return work();
  } finally {
    restoreOrigin();
    restoreClock();
    restoreLocale();
  }
}

/**
 * Returns true if the results of a plain and a shifted run differ only because the shift replaces
 * the class `Date`. Code that was loaded before may have kept the real class, for `type === Date`,
 * and is not at fault. So each result is compared with that of a further run that has the same
 * class, and the real time.
 */
export function differsOnlyByDateClass<T>(
  run: () => T,
  results: { readonly plain: T; readonly shifted: T },
  areEqual: (a: T, b: T) => boolean,
): boolean {
  const restoreClock = replaceClock((previous) => previous());
  try {
    if (!areEqual(results.shifted, run())) return false;
  } finally {
    restoreClock();
  }
  return areEqual(results.plain, run());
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
