// Converts between Gregorian dates and days since 1970-01-01, as `days_from_civil` and
// `civil_from_days` do in Howard Hinnant, chrono-Compatible Low-Level Date Algorithms.
//
// The formulas let a year start in March, so that a leap day is its last day. Every five months
// from March then have 153 days, and every 400 years (an era) have 146,097. `| 0` is the fast way
// to round a quotient down, but is right only for positive numbers. So the years are counted from
// an origin that lies before any year of six digits.

const ERA_YEARS = 400;
const ERA_DAYS = 146_097;
const ERAS_BEFORE_YEAR_0 = 2500;
const ORIGIN_YEAR = -ERAS_BEFORE_YEAR_0 * ERA_YEARS;
/** The days from the origin to 1970-01-01, of which 719,468 follow 0000-03-01. */
const DAYS_BEFORE_1970 = ERAS_BEFORE_YEAR_0 * ERA_DAYS + 719_468;
const DAYS_IN_MONTH = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/**
 * Returns the days from 1970-01-01 to a date, or NaN if there is no such date. January is month 1.
 */
export function daysSince1970(year: number, month: number, day: number): number {
  if (day < 1 || day > daysInMonth(year, month)) return Number.NaN;
  const years = (month > 2 ? year : year - 1) - ORIGIN_YEAR;
  const months = month > 2 ? month - 3 : month + 9;
  return daysInYears(years) + daysInMonths(months) + day - 1 - DAYS_BEFORE_1970;
}

/** Returns the date that is this many days after 1970-01-01. */
export function dateAt(days: number): { year: number; month: number; day: number } {
  const sinceOrigin = days + DAYS_BEFORE_1970;
  const eras = (sinceOrigin / ERA_DAYS) | 0;
  const dayOfEra = sinceOrigin - eras * ERA_DAYS;
  // There is a leap day after every 4 years, except after 100, but again after 400.
  const leapDays = ((dayOfEra / 1460) | 0) - ((dayOfEra / 36_524) | 0) + ((dayOfEra / 146_096) | 0);
  const years = ((dayOfEra - leapDays) / 365) | 0;
  const dayOfYear = dayOfEra - daysInYears(years);
  const months = ((5 * dayOfYear + 2) / 153) | 0;
  const isInNextYear = months >= 10;
  return {
    year: ORIGIN_YEAR + eras * ERA_YEARS + years + (isInNextYear ? 1 : 0),
    month: isInNextYear ? months - 9 : months + 3,
    day: dayOfYear - daysInMonths(months) + 1,
  };
}

/** Returns the days of so many years from the start of an era. */
function daysInYears(years: number): number {
  return 365 * years + (years >> 2) - ((years / 100) | 0) + ((years / 400) | 0);
}

/** Returns the days of so many months from March. */
function daysInMonths(months: number): number {
  return ((153 * months + 2) / 5) | 0;
}

/** Returns 0 if there is no such month. */
function daysInMonth(year: number, month: number): number {
  if (month !== 2) return DAYS_IN_MONTH[month - 1] ?? 0;
  return year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0) ? 29 : 28;
}
