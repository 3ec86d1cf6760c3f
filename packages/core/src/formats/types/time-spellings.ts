// Rewrites a day or a time as a spreadsheet spells it, such as `Mar 4, 2026 2:05 PM`, as the
// ISO 8601 text that the types read: `2026-03-04T14:05`. It uses neither `Intl` nor `Date.parse`,
// which differ between hosts.
import { daysSince1970 } from './calendar.ts';

export type DateOrder = 'dmy' | 'mdy';

export const DATE_ORDERS: readonly DateOrder[] = ['dmy', 'mdy'];

/** The parts of an ISO 8601 text. */
export interface IsoParts {
  /** A valid `YYYY-MM-DD`. */
  readonly day: string;
  /** Empty, or a `T` and all that follows it. The column's type must still check it. */
  readonly time: string;
}

const MONTHS = [
  'january',
  'february',
  'march',
  'april',
  'may',
  'june',
  'july',
  'august',
  'september',
  'october',
  'november',
  'december',
];
/** They start with the weekday of 1970-01-01. */
const WEEKDAYS = ['thursday', 'friday', 'saturday', 'sunday', 'monday', 'tuesday', 'wednesday'];

/** `2026/03/04`, `2026-3-4` and `2026-Mar-04`. */
const YEAR_FIRST = /^(?<year>\d{4})(?<mark>[-/.])(?<month>\d\d?|[a-z]{3,9})\k<mark>(?<day>\d\d?)/i;
/** `4 Mar 2026`, `04-Mar-2026` and `Wednesday, 4th March 2026`. */
const DAY_BEFORE_NAME =
  /^(?:(?<weekday>[a-z]{3,9}),? )?(?<day>\d\d?)(?:st|nd|rd|th|\.)?[-/ ]?(?<month>[a-z]{3,9})\.?,?[-/ ]?(?<year>\d{4})/i;
/** `Mar 4, 2026`, `Mar-04-2026` and `Wednesday, March 4th, 2026`. */
const DAY_AFTER_NAME =
  /^(?:(?<weekday>[a-z]{3,9}),? )?(?<month>[a-z]{3,9})\.?[-/ ](?<day>\d\d?)(?:st|nd|rd|th)?(?:, |[-/ ,])(?<year>\d{4})/i;
const WITH_ONE_READING = [YEAR_FIRST, DAY_BEFORE_NAME, DAY_AFTER_NAME];

const BY_ORDER: Readonly<Record<DateOrder, RegExp>> = {
  dmy: /^(?<day>\d\d?)(?<mark>[-/.])(?<month>\d\d?)\k<mark>(?<year>\d{4})/,
  mdy: /^(?<month>\d\d?)(?<mark>[-/.])(?<day>\d\d?)\k<mark>(?<year>\d{4})/,
};

/** The time after a day, up to its zone. */
const CLOCK =
  /^(?:T|,? )(?<hour>\d\d?)(?<minutes>:\d\d(?::\d\d(?:\.\d+)?)?)(?:[ \u00a0\u202f]?(?<half>[AaPp])(?:[Mm]|\.[Mm]\.))?/;
const SHORT_YEAR = /^(?:\d\d?[-/. ](?:\d\d?|[a-z]{3,9})[-/. ]|[a-z]{3,9} \d\d?,? )\d\d(?:$|[ ,T])/i;
const MIDNIGHT = /^(?:T00:00(?::00(?:\.0+)?)?)?$/;

/** Returns undefined for an unknown spelling, and for a day such as February 30. */
export function toIsoParts(text: string, order: DateOrder | undefined): IsoParts | undefined {
  const match = matchDay(text, order);
  if (match?.groups === undefined) return undefined;
  const day = toIsoDay(match.groups);
  const time = toIsoTime(text.slice(match[0].length));
  return day === undefined || time === undefined ? undefined : { day, time };
}

/** Returns true if there is no time, or if it is midnight without a zone. */
export function isWholeDay({ time }: IsoParts): boolean {
  return MIDNIGHT.test(time);
}

/** Returns true for a day such as `04/03/26` or `24-Apr-16`. */
export function hasShortYear(text: string): boolean {
  return SHORT_YEAR.test(text);
}

function matchDay(text: string, order: DateOrder | undefined): RegExpExecArray | null {
  let match = order === undefined ? null : BY_ORDER[order].exec(text);
  for (const form of WITH_ONE_READING) match ??= form.exec(text);
  return match;
}

function toIsoDay(parts: Readonly<Record<string, string | undefined>>): string | undefined {
  const { year = '', month = '', day = '', weekday } = parts;
  const monthNumber = /\d/.test(month) ? Number(month) : indexOfName(MONTHS, month) + 1;
  const days = daysSince1970(Number(year), monthNumber, Number(day));
  if (Number.isNaN(days)) return undefined;
  if (weekday !== undefined && indexOfName(WEEKDAYS, weekday) !== ((days % 7) + 7) % 7)
    return undefined;
  return `${year}-${twoDigits(monthNumber)}-${twoDigits(Number(day))}`;
}

/** Finds a name that is whole, or is shortened to three letters or to `Sept`. */
function indexOfName(names: readonly string[], text: string): number {
  const lower = text.toLowerCase();
  const isShort = lower.length === 3 || lower === 'sept';
  return names.findIndex((name) => (isShort ? name.startsWith(lower) : name === lower));
}

/** Takes the text after the day. */
function toIsoTime(text: string): string | undefined {
  if (text === '') return '';
  const match = CLOCK.exec(text);
  if (match?.groups === undefined) return undefined;
  const { minutes = '', half } = match.groups;
  const zone = text.slice(match[0].length);
  // Without AM or PM between them, these characters would become a part of the time.
  if (/^[\d:.]/.test(zone)) return undefined;
  let hour = Number(match.groups['hour']);
  if (half !== undefined) {
    if (hour < 1 || hour > 12) return undefined;
    hour = (hour % 12) + (half.toLowerCase() === 'p' ? 12 : 0);
  }
  return `T${twoDigits(hour)}${minutes}${zone}`;
}

function twoDigits(value: number): string {
  return String(value).padStart(2, '0');
}
