// Replaces the clock that a job's code sees.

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
