// Translates the name of the time zone with which a date's `toString()` and `toTimeString()` end.
// V8 writes it in the user's language, as in "00:00:00 GMT+0000 (Koordinierte Weltzeit)", and
// neither method takes a locale.
//
// V8 uses the zone's present name for standard or daylight time, whatever the year. `Intl` uses the
// name that was valid on the date. So this module asks `Intl` about a date of this year for which
// V8 writes the same name. That fails only if a language has one name for both times, as Arabic has
// for Turkey.

/** The built-in class and the real year, read before a host replaces them. */
const { DateTimeFormat } = Intl;
const YEAR = new Date().getUTCFullYear();
const JANUARY_AND_JULY = [0, 6].map((month) => new Date(Date.UTC(YEAR, month, 15)));
const ZONE_NAME = /(?<=\().*(?=\)$)/;

type DateMethods = Record<'toString' | 'toTimeString', (this: Date) => string>;
type Translator = (date: Date) => string | undefined;

/** Makes the methods of `prototype`, which is `Date.prototype`, name the time zone in `locale`. */
export function translateZoneNames(prototype: DateMethods, locale: string): void {
  const { toTimeString } = prototype;
  const translators = new Map<string, Translator>();
  const translate = (name: string, date: Date): string => {
    let translator = translators.get(name);
    if (translator === undefined) {
      const dayThisYear = JANUARY_AND_JULY.find((day) =>
        toTimeString.call(day).endsWith(`(${name})`),
      );
      translator = createTranslator(locale, dayThisYear);
      translators.set(name, translator);
    }
    return translator(date) ?? name;
  };
  for (const method of ['toString', 'toTimeString'] as const) {
    prototype[method] = new Proxy(prototype[method], {
      apply: (original, date: Date) =>
        original.call(date).replace(ZONE_NAME, (name) => translate(name, date)),
    });
  }
}

/**
 * Names the zone as on the day `dayThisYear`. There is no such day for a daylight time that has
 * been abolished.
 */
function createTranslator(locale: string, dayThisYear: Date | undefined): Translator {
  const format = new DateTimeFormat(locale, { timeZoneName: 'long' });
  const nameZone: Translator = (date) =>
    format.formatToParts(date).find(({ type }) => type === 'timeZoneName')?.value;
  if (dayThisYear === undefined) return nameZone;
  const name = nameZone(dayThisYear);
  return () => name;
}
