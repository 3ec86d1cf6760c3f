// Replaces the clock that a job's code reads through `Date`, `Intl.DateTimeFormat` and
// `Temporal.Now`.
//
// Only another class can change the time of `new Date()`. But code may keep the class and compare
// it later, as in `type === Date`. So only the outermost replacement installs a class, and those
// within it change the clock behind that class. A thread that hosts a job file never undoes its
// first replacement, so the job sees one `Date`.
import { replaceCalls, replaceGetter } from './intercept.ts';

/** Returns the time in milliseconds since 1970. */
type Clock = () => number;
type Restore = () => void;

/** The clock of the innermost replacement, or null if the built-in functions are in place. */
let current: Clock | null = null;

/** Gets the arguments of each `new Date()`, while a class is installed. */
let onNewDate: ((args: readonly unknown[]) => void) | null = null;

/** Passes the arguments of each `new Date()` to `observe`. Returns a function that undoes this. */
export function observeNewDates(observe: (args: readonly unknown[]) => void): Restore {
  const outer = onNewDate;
  const restoreClock = replaceClock((previous) => previous());
  onNewDate = observe;
  return () => {
    onNewDate = outer;
    restoreClock();
  };
}

export function isClockReplaced(): boolean {
  return current !== null;
}

/**
 * Makes `read` the clock, and returns a function that undoes this. `read` gets the previous clock.
 *
 * @param onDateAccess - If given, this call installs no class, so `new Date()` may keep the real
 * time. The function is then called whenever code refers to `Date`. Within another replacement, as
 * for a job file, it has no effect.
 */
export function replaceClock(
  read: (previous: Clock) => number,
  onDateAccess?: () => void,
): Restore {
  const outer = current;
  const previous = outer ?? Date.now;
  const now: Clock = () => (current ?? previous)();
  const restores = outer === null ? replaceBuiltIns(now, onDateAccess) : [];
  current = () => read(previous);
  return () => {
    current = outer;
    for (const restore of restores) restore();
  };
}

/**
 * Makes `performance.timeOrigin` a reading of the clock, and returns a function that undoes this.
 * Node's value is constant, but it differs in each process, as the time does.
 * It is not part of `replaceClock`, because loading `Performance` would slow down every start.
 */
export function replaceTimeOrigin(): Restore {
  return replaceGetter(Performance.prototype, 'timeOrigin', () => (current ?? Date.now)());
}

function replaceBuiltIns(now: Clock, onDateAccess: (() => void) | undefined): Restore[] {
  const ofDate = onDateAccess === undefined ? replaceDate(now) : watchDate(now, onDateAccess);
  return [...ofDate, ...replaceTimeOfFormats(now), ...replaceTemporalNow(now)];
}

/**
 * Installs a class that has the properties and the prototype of `Date`. A proxy would be several
 * times slower.
 */
function replaceDate(clock: Clock): Restore[] {
  const Real = Date;
  function Replaced(...args: number[]): unknown {
    if (new.target === undefined) return new Real(clock()).toString();
    onNewDate?.(args);
    const [time] = args;
    if (new.target === Replaced && args.length === 1 && time !== undefined) return new Real(time);
    const type = new.target === Replaced ? Real : new.target;
    return Reflect.construct(Real, args.length === 0 ? [clock()] : args, type);
  }
  Object.defineProperties(Replaced, Object.getOwnPropertyDescriptors(Real));
  // The class of fake timers only inherits `parse` and `UTC`.
  Reflect.setPrototypeOf(Replaced, Reflect.getPrototypeOf(Real));
  Object.assign(Replaced, { now: () => clock() });
  return [
    redefine(globalThis, 'Date', { value: Replaced }),
    redefine(Real.prototype, 'constructor', { value: Replaced }),
  ];
}

function watchDate(now: Clock, onAccess: () => void): Restore[] {
  const Real = Date;
  const get = (): DateConstructor => {
    onAccess();
    return Real;
  };
  return [replaceCalls(Real, 'now', now), redefine(globalThis, 'Date', { get })];
}

/**
 * Without an argument, `format()` and `formatToParts()` read the system's clock, and not `Date`.
 */
function replaceTimeOfFormats(now: Clock): Restore[] {
  let { prototype } = Intl.DateTimeFormat;
  // Fake timers replace the class with one whose prototype only inherits from the real one.
  while (!Object.hasOwn(prototype, 'format'))
    prototype = Object.getPrototypeOf(prototype) as Intl.DateTimeFormat;
  const withTime = (
    format: (date: unknown) => unknown,
    self: unknown,
    [date = now()]: unknown[],
  ): unknown => format.call(self, date);
  // `format` is a getter, which returns the same bound function each time.
  const { format: descriptor } = Object.getOwnPropertyDescriptors(prototype);
  const replaced = new WeakMap<object, object>();
  replaceCalls(descriptor, 'get', (get, self) => {
    const bound = get.call(self) as (date: unknown) => string;
    if (!replaced.has(bound)) replaced.set(bound, new Proxy(bound, { apply: withTime }));
    return replaced.get(bound);
  });
  // The formats of the fake class read the fake clock, which would hide their use of the time.
  const isFake = prototype !== Intl.DateTimeFormat.prototype;
  return [
    ...(isFake ? [redefine(Intl, 'DateTimeFormat', { value: prototype.constructor })] : []),
    redefine(prototype, 'format', descriptor),
    replaceCalls(prototype, 'formatToParts', withTime),
  ];
}

function replaceTemporalNow(now: Clock): Restore[] {
  // Node can be built without Temporal.
  if (typeof Temporal === 'undefined') return [];
  const { Now, Instant } = Temporal;
  const instant = () => Instant.fromEpochMilliseconds(Math.floor(now()));
  const zoned = (zone: unknown = Now.timeZoneId()) =>
    instant().toZonedDateTimeISO(zone as Temporal.TimeZoneLike);
  const functions: Record<string, (zone: unknown) => object> = {
    instant,
    zonedDateTimeISO: zoned,
    plainDateISO: (zone) => zoned(zone).toPlainDate(),
    plainTimeISO: (zone) => zoned(zone).toPlainTime(),
    plainDateTimeISO: (zone) => zoned(zone).toPlainDateTime(),
  };
  return Object.entries(functions).map(([name, read]) =>
    replaceCalls(Now, name, (_original, _self, [zone]) => read(zone)),
  );
}

function redefine(owner: object, name: string, changes: PropertyDescriptor): Restore {
  const original = Object.getOwnPropertyDescriptor(owner, name);
  Object.defineProperty(owner, name, { ...changes, configurable: true });
  return () => {
    if (original === undefined) Reflect.deleteProperty(owner, name);
    else Object.defineProperty(owner, name, original);
  };
}
