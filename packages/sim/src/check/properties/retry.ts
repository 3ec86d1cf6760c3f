// The ways in which a retry may differ from a task's first attempt, and what to tell the user if
// one of them changes the output. The property `retry` tries them on a job and on a dataset.
import type { Conditions, Source } from '../instrument/conditions.ts';
import { LARGE_HOST, SMALL_HOST } from '../instrument/host.ts';

const DAY_MS = 86_400_000;
const YEAR_MS = 365 * DAY_MS;
/** A shift of the clock that changes the year, month, day, weekday, hour, minute and second. */
export const NEXT_YEAR_MS: number = YEAR_MS + (((36 * 24 + 7) * 60 + 13) * 60 + 17) * 1000;

/** A retry that differs from the first attempt in one respect. */
export interface Retry {
  /** The retry is pointless unless the job uses this. */
  readonly source?: Source;
  readonly change: Partial<Conditions> & { readonly attempt?: number };
  readonly labels: readonly [string, string];
  readonly message: string;
  readonly hint: string;
}

const ATTEMPTS = ['first attempt', 'retry'] as const;
export const SALT_HINT =
  'To spread a frequent key, compute the salt from the value that you aggregate, such as its last character. A random salt puts equal values in several groups, where a distinct count counts them again.';
const RANDOM_HINT = `For a random sample, use context.random(), which returns the same numbers in every attempt. For a unique id, use the record's context.input.file and context.input.offset. ${SALT_HINT}`;

export const DEADLINE_HINT =
  'Limit the work by a number of steps instead of by a deadline, and use elapsed time only for logging.';

export const HOST_CAUSE = "the host's name, cores, user or process id";
export const HOST_LABELS = ['on this host', 'on another host'] as const;
export const HOST_HINT =
  'A task may run in any process on any host. Pass such a value with --param, or use it only for logging.';

/** The text that follows "depends on" in a message, for each source. */
export const CAUSES: Readonly<Record<Source, string>> = {
  random: 'Math.random()',
  crypto: 'random numbers from crypto',
  now: 'the clock',
  timer: 'a timer such as performance.now()',
  locale: 'the default locale',
  host: HOST_CAUSE,
};

export const UNCHANGED: Retry = {
  change: {},
  labels: ATTEMPTS,
  message: 'The output changes when a task is retried',
  hint: 'Compute the output from the record, --param and --file alone: not from performance.now(), process.hrtime(), memory usage or properties of globalThis.',
};

export function retriesAt(now: number): Retry[] {
  const dateOf = (time: number): string => `on ${new Date(time).toISOString().slice(0, 10)}`;
  return [
    {
      ...UNCHANGED,
      source: 'crypto',
      message: 'The output depends on random numbers from crypto',
      hint: RANDOM_HINT,
    },
    UNCHANGED,
    // The extremes make a rare branch, such as `Math.random() < 0.01`, show on a single record.
    ...[1e-9, 1 - 1e-9].map((random): Retry => ({
      source: 'random',
      change: { random },
      labels: ATTEMPTS,
      message: 'The output depends on Math.random()',
      hint: RANDOM_HINT,
    })),
    // The distant times lie on either side of the dates in the records.
    ...[now + NEXT_YEAR_MS, now + 80 * YEAR_MS, YEAR_MS].map((other): Retry => ({
      source: 'now',
      change: { now: other },
      labels: [dateOf(now), dateOf(other)],
      message: 'The output depends on the clock, so it changes when a task is retried',
      hint: "Take the time from the record, or pass it with --param now=DATE and read it with context.parameter('now').",
    })),
    // A deadline, such as `performance.now() + 50`, may never pass on this machine, but does on one
    // that is overloaded.
    ...(['timer', 'now'] as const).map((source): Retry => ({
      source,
      change: { stallMs: 7 * DAY_MS },
      labels: ['on this machine', 'on a machine that stalls'],
      message: 'The output depends on how long the task takes',
      hint: DEADLINE_HINT,
    })),
    // Danish differs from English in collation and numbers, and Turkish in the case of "i".
    ...['da', 'tr'].map((locale): Retry => ({
      source: 'locale',
      change: { locale },
      labels: ['in the locale en-US', `in the locale ${locale}`],
      message:
        "The output depends on the default locale, which is en-US in Lisping's tasks but may differ when the job runs in your own process",
      hint: "Name the locale, as in a.localeCompare(b, 'en-US') or n.toLocaleString('en-US'), or compare strings with <.",
    })),
    ...[LARGE_HOST, SMALL_HOST].map((host): Retry => ({
      source: 'host',
      change: { host },
      labels: HOST_LABELS,
      message: `The output depends on ${HOST_CAUSE}`,
      hint: HOST_HINT,
    })),
    {
      change: { attempt: 1 },
      labels: ATTEMPTS,
      message: 'The output depends on context.attempt',
      hint: 'Use context.attempt only for logging: any attempt may be the one that is committed.',
    },
  ];
}
