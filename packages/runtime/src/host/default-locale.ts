// A process cannot change its default locale, so this module replaces the default in every built-in
// function that takes a locale, and in `navigator`.
import { replaceGetter } from './intercept.ts';

const supportedByTag = new Map<string, boolean>();

/**
 * Returns whether Node has data for a locale. Any other kind of argument is left to the built-in
 * function.
 */
function isSupported(locale: unknown): boolean {
  if (typeof locale !== 'string' && !(locale instanceof Intl.Locale)) return true;
  const tag = locale.toString();
  const supported = supportedByTag.get(tag) ?? Intl.NumberFormat.supportedLocalesOf(tag).length > 0;
  supportedByTag.set(tag, supported);
  return supported;
}

/** Makes `locale()` the default locale, and returns a function that restores the previous one. */
export function replaceDefaultLocale(locale: () => string): () => void {
  const undo: (() => void)[] = [];
  const replace = (owner: object, name: string, at: number): void => {
    const original: unknown = Reflect.get(owner, name);
    if (typeof original !== 'function') return;
    const withLocale = (args: unknown[]): unknown[] => {
      const given = args[at];
      if (given === undefined || given === 'default' || (Array.isArray(given) && !given.length))
        args[at] = locale();
      // A locale that Node lacks, such as `und`, falls back to the default too.
      else if (![given].flat().some(isSupported)) args[at] = [given, locale()].flat();
      return args;
    };
    const replaced = new Proxy(original, {
      apply: (target, self, args): unknown => Reflect.apply(target, self, withLocale(args)),
      construct: (target, args, type) =>
        Reflect.construct(target, withLocale(args), type) as object,
    });
    Reflect.set(owner, name, replaced);
    undo.push(() => Reflect.set(owner, name, original));
  };
  replace(String.prototype, 'localeCompare', 1);
  for (const { prototype } of [String, Number, BigInt, Date, ...listTemporalClasses()]) {
    for (const name of Object.getOwnPropertyNames(prototype))
      if (name.startsWith('toLocale')) replace(prototype, name, 0);
  }
  for (const name of Object.getOwnPropertyNames(Intl))
    if (/^[A-Z]/.test(name) && name !== 'Locale') replace(Intl, name, 0);
  // A flag of Node removes `navigator`.
  const navigator = typeof Navigator === 'undefined' ? {} : Navigator.prototype;
  undo.push(
    replaceGetter(navigator, 'language', locale),
    replaceGetter(navigator, 'languages', () => Object.freeze([locale()])),
  );
  return () => undo.forEach((restore) => restore());
}

/** Returns the classes of `Temporal`, or none if Node was built without it. */
function listTemporalClasses(): { readonly prototype: object }[] {
  if (typeof Temporal === 'undefined') return [];
  return Object.getOwnPropertyNames(Temporal)
    .map((name): unknown => Reflect.get(Temporal, name))
    .filter((member) => typeof member === 'function');
}
