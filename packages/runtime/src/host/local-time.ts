// Notices when a task uses local time in a process whose time zone is not that of the task. Threads
// share the zone of their process, and `run()` must not change that of its caller. For example, in
// Stockholm, `getDate()` gives 1 for March 31 at 23:30 UTC, where a cluster would give 31.
import { describeLine, shellCommand, type Counters } from '@lisping/core';
import { observeNewDates } from './clock.ts';
import { intercept, replaceCalls } from './intercept.ts';
import { captureStack, type Locate } from './stack.ts';
import { withWarnings } from './stops.ts';

/** Two different time zones. */
export interface ZoneMismatch {
  readonly ofProcess: string;
  readonly ofTasks: string;
}

export interface LocalTimeWatcher {
  /** Calls `task`, and watches its use of local time. */
  readonly during: <T>(task: () => T) => T;
  /** Adds a warning to `counters` if local time was used since the last call. */
  readonly report: (counters: Counters, locate: Locate) => Counters;
}

interface Use {
  readonly call: string;
  /** False for a formatter whose options are unknown. It may have named this process's zone. */
  readonly isCertain: boolean;
  readonly error: Error;
}

type Restore = () => void;

const FIELDS = ['FullYear', 'Year', 'Month', 'Date', 'Hours', 'Minutes'];
/** Seconds are left out, since they are the same in all of today's zones. */
const LOCAL_METHODS = [
  ...FIELDS.flatMap((field) => [`get${field}`, `set${field}`]),
  'getDay',
  'getTimezoneOffset',
  'toString',
  'toDateString',
  'toTimeString',
];
const LOCALE_METHODS = ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString'];
const FORMAT_METHODS = ['formatToParts', 'formatRange', 'formatRangeToParts'];

/** JavaScript reads an ISO date without a time as UTC. */
const ISO_DATE = /^(\d{4}|[+-]\d{6})(-\d\d){0,2}$/;
/** The name of a zone, or an offset after a time. */
const ZONE = /(\d|\b)(Z|UTC?|GMT|[ECMP][SD]T)\b|:\d\d(\.\d+)?\s*([AP]M\s*)?[+-]\d/i;

/** The built-in function, read before it is intercepted. */
const { parse } = Date;

let firstUse: Use | null = null;
let isThreadWatched = false;
/** Where each known `Intl.DateTimeFormat` has its zone from. */
const formatterZones = new WeakMap<object, 'named' | 'default' | 'unknown'>();

/** Watches a worker thread from now on, and so also the evaluation of the job file. */
export function watchLocalTimeOfThread(zones: ZoneMismatch): LocalTimeWatcher {
  if (!isThreadWatched) interceptLocalTime(zones);
  isThreadWatched = true;
  firstUse = null;
  return { during: (task) => task(), report: (...args) => report(zones, ...args) };
}

/** Watches the caller's thread only while a task runs, and then restores its globals. */
export function watchLocalTimeOfTasks(zones: ZoneMismatch): LocalTimeWatcher {
  return {
    during(task) {
      firstUse = null;
      const restores = interceptLocalTime(zones);
      try {
        return task();
      } finally {
        for (const restore of restores.reverse()) restore();
      }
    },
    report: (...args) => report(zones, ...args),
  };
}

function report(zones: ZoneMismatch, counters: Counters, locate: Locate): Counters {
  if (firstUse === null) return counters;
  const { call, isCertain, error } = firstUse;
  firstUse = null;
  const where = locate(error);
  const place = where === undefined ? '' : ` at ${describeLine(where)}`;
  return withWarnings(counters, [
    {
      kind: isCertain ? 'LISPING_W_LOCALE.time' : 'LISPING_W_LOCALE',
      message: `${call}${place} uses this process's time zone, ${zones.ofProcess}, but the tasks' zone is ${zones.ofTasks}`,
      hint: `Start Node with ${shellCommand`TZ=${zones.ofTasks}`}. To work in this process's zone, pass \`env: { TZ: '${zones.ofProcess}' }\` to run().`,
    },
  ]);
}

function recordUse(call: string, isCertain: boolean = true): void {
  const isNews = firstUse === null || (isCertain && !firstUse.isCertain);
  if (isNews) firstUse = { call, isCertain, error: captureStack() };
}

function interceptLocalTime({ ofProcess }: ZoneMismatch): Restore[] {
  return [...interceptDates(), ...interceptFormatters(ofProcess), ...interceptTemporal()];
}

function interceptTemporal(): Restore[] {
  // Node can be built without Temporal.
  if (typeof Temporal === 'undefined') return [];
  return [
    // Every function of `Temporal.Now` that defaults to the process's zone calls `timeZoneId`.
    intercept(Temporal.Now, 'timeZoneId', () => recordUse('Temporal.Now')),
    intercept(Temporal.Instant.prototype, 'toLocaleString', ([, options]) => {
      if (!namesZone(options)) recordUse('toLocaleString()');
    }),
  ];
}

function interceptDates(): Restore[] {
  const restoreClass = observeNewDates((args) => {
    if (args.length > 1 || isLocalText(args[0])) recordUse('new Date()');
  });
  return [
    restoreClass,
    intercept(Date, 'parse', ([text]) => {
      if (isLocalText(text)) recordUse('Date.parse()');
    }),
    ...LOCAL_METHODS.map((name) => intercept(Date.prototype, name, () => recordUse(`${name}()`))),
    ...LOCALE_METHODS.map((name) =>
      intercept(Date.prototype, name, ([, options]) => {
        if (!namesZone(options)) recordUse(`${name}()`);
      }),
    ),
  ];
}

/** A formatter counts only once it formats, since libraries also create one to get the locale. */
function interceptFormatters(zoneOfProcess: string): Restore[] {
  const original = Intl.DateTimeFormat;
  const { prototype } = original;
  const remember = (formatter: object, [, options]: unknown[]): object => {
    formatterZones.set(formatter, namesZone(options) ? 'named' : 'default');
    return formatter;
  };
  Intl.DateTimeFormat = new Proxy(original, {
    apply: (target, self, args) => remember(Reflect.apply(target, self, args) as object, args),
    construct: (target, args, type) =>
      remember(Reflect.construct(target, args, type) as object, args),
  });
  const onFormat = (format: (...args: unknown[]) => unknown, self: unknown, args: unknown[]) => {
    const result = Reflect.apply(format, self, args);
    const formatter = self as Intl.DateTimeFormat; // otherwise the call has thrown
    if (!formatterZones.has(formatter)) {
      const isOther = formatter.resolvedOptions().timeZone !== zoneOfProcess;
      formatterZones.set(formatter, isOther ? 'named' : 'unknown');
    }
    const zone = formatterZones.get(formatter);
    if (zone !== 'named') recordUse('Intl.DateTimeFormat', zone === 'default');
    return result;
  };
  // `format` is a getter.
  const descriptor = Object.getOwnPropertyDescriptor(prototype, 'format') ?? {};
  const watched = { ...descriptor };
  replaceCalls(watched, 'get', onFormat);
  Object.defineProperty(prototype, 'format', watched);
  return [
    () => {
      Intl.DateTimeFormat = original;
      Object.defineProperty(prototype, 'format', descriptor);
    },
    ...FORMAT_METHODS.map((name) => replaceCalls(prototype, name, onFormat)),
  ];
}

/** Returns true if `value` is a text that `Date` parses as a local time. */
function isLocalText(value: unknown): boolean {
  if (typeof value !== 'string' || ISO_DATE.test(value) || ZONE.test(value)) return false;
  return !Number.isNaN(parse(value));
}

function namesZone(options: unknown): boolean {
  return (options as Intl.DateTimeFormatOptions | undefined)?.timeZone !== undefined;
}
