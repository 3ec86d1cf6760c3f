// Replaces the clock that a job's code sees.

/** Makes `Date` and `Intl.DateTimeFormat` read the time from `now`, and returns a function that restores it. */
export function replaceClock(now: () => number): () => void {
  const Real = globalThis.Date;
  globalThis.Date = new Proxy(Real, {
    get: (target, name): unknown => (name === 'now' ? now : Reflect.get(target, name)),
    apply: () => new Real(now()).toString(),
    construct: (target, args, newTarget): object =>
      Reflect.construct(target, args.length === 0 ? [now()] : args, newTarget) as object,
  });
  const restoreFormats = replaceTimeOfFormats(now);
  return () => {
    globalThis.Date = Real;
    restoreFormats();
  };
}

/**
 * Makes `Intl.DateTimeFormat` read the time from `now`, and returns a function that undoes this. Without an argument,
 * `format()` and `formatToParts()` read the system's clock, and not `Date`.
 */
function replaceTimeOfFormats(now: () => number): () => void {
  let { prototype } = Intl.DateTimeFormat;
  // Fake timers replace the class with one whose prototype only inherits from the real one.
  while (!Object.hasOwn(prototype, 'format'))
    prototype = Object.getPrototypeOf(prototype) as Intl.DateTimeFormat;
  const { format, formatToParts } = Object.getOwnPropertyDescriptors(prototype);
  Object.defineProperties(prototype, {
    format: {
      get(this: Intl.DateTimeFormat) {
        const bound = format.get?.call(this);
        return (date: Date | number = now()) => bound?.(date);
      },
    },
    formatToParts: {
      value(this: Intl.DateTimeFormat, date: Date | number = now()) {
        return formatToParts.value?.call(this, date);
      },
    },
  });
  return () => Object.defineProperties(prototype, { format, formatToParts });
}
