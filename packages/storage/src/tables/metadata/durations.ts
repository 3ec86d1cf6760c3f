// The lengths of time that tables and vacuums use, in milliseconds.

const DAY_MS = 86_400_000;
/** How long a table keeps its old versions, unless it has a setting for that. */
export const RETENTION_DEFAULT_MS: number = 7 * DAY_MS;

const UNITS = [
  { symbol: null, word: 'week', ms: 7 * DAY_MS },
  { symbol: 'd', word: 'day', ms: DAY_MS },
  { symbol: 'h', word: 'hour', ms: 3_600_000 },
  { symbol: 'm', word: 'minute', ms: 60_000 },
  { symbol: 's', word: 'second', ms: 1000 },
  { symbol: null, word: 'millisecond', ms: 1 },
];

/** Parses a duration such as `7d`. Returns undefined if it is invalid. */
export function parseDuration(text: string): number | undefined {
  const [, count, symbol] = /^(\d{1,9})([a-z])$/.exec(text) ?? [];
  const unit = UNITS.find((each) => each.symbol === symbol);
  return unit && Number(count) * unit.ms;
}

/** Returns a text that `parseDuration` takes. It rounds up to seconds. */
export function formatDuration(ms: number): string {
  const unit = UNITS.find((each) => each.symbol !== null && ms > 0 && ms % each.ms === 0);
  return unit === undefined ? `${Math.ceil(ms / 1000)}s` : `${ms / unit.ms}${unit.symbol}`;
}

/**
 * Parses an interval of Spark SQL, such as `interval 1 week 2 days`. Returns undefined if it is
 * invalid.
 */
export function parseInterval(text: string): number | undefined {
  const terms = text
    .trim()
    .toLowerCase()
    .replace(/^interval\s+/, '');
  let total = 0;
  for (const term of terms.split(/(?<!\s)\s+(?=\d)/)) {
    const [, count, word] = /^(\d+)\s+([a-z]+?)s?$/.exec(term) ?? [];
    const unit = UNITS.find((each) => each.word === word);
    if (unit === undefined) return undefined;
    total += Number(count) * unit.ms;
  }
  return total;
}
