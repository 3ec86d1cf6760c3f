import stringWidth from 'string-width';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { formatError } from './diagnostics/error.ts';
import { wrap, wrapItems } from './terminal/layout.ts';
import { formatBytes, formatDuration } from './terminal/numbers.ts';
import { PLAIN } from './terminal/output.ts';
import { createProgress, keepAlive, NO_PROGRESS } from './terminal/progress.ts';

test.each([
  ['41.118s', formatDuration(41_118)],
  ['1m 00s', formatDuration(59_999.9)],
  ['2m 03s', formatDuration(123_000)],
  ['30h 05m', formatDuration(3_600_000 * 30 + 300_000)],
  ['1023 B', formatBytes(1023)],
  ['1.5 KiB', formatBytes(1536)],
  ['200 MiB', formatBytes(200 * 1024 * 1024)],
])('formats %s', (expected, actual) => {
  expect(actual).toBe(expected);
});

describe('wrapItems', () => {
  test('breaks between items and indents the next line', () => {
    expect(wrapItems(['aaaa', 'bbbb', 'cccc'], ' · ', 2, 14)).toBe('aaaa · bbbb\n  cccc');
  });

  test('measures columns: color codes take none, and wide characters take two', () => {
    expect(wrapItems(['\u001B[31mab\u001B[39m', 'cd'], ' ', 0, 5)).not.toContain('\n');
    expect(wrapItems(['世界', 'cd'], ' ', 0, 6)).toBe('世界\ncd');
  });
});

describe('wrap', () => {
  test('never splits a word', () => {
    expect(wrap('abcdefgh ij', 0, 4)).toBe('abcdefgh\nij');
  });

  test('escapes control characters before measuring', () => {
    const lines = wrap('a\tb \u001B]0;me\u0007 c\u009B2J', 2, 14).split('\n  ');
    expect(lines).toEqual([String.raw`a\tb`, String.raw`\x1b]0;me\x07`, String.raw`c\x9b2J`]);
  });

  test('keeps line breaks and indents each line', () => {
    expect(wrap('first\r\nsecond\n\tthird', 4, 80)).toBe('first\n    second\n    third');
  });
});

test.each([true, false])(
  'progress notes escape control characters (terminal: %s)',
  (isTerminal) => {
    let written = '';
    const write = (text: string): void => void (written += text);
    createProgress({ ...PLAIN, isTerminal, write }).note('map threw \u001B[2J');
    expect(written).toBe(String.raw`map threw \x1b[2J` + '\n');
  },
);

test('formatError moves the code to its own line when it does not fit', () => {
  const format = (message: string): string =>
    formatError({ code: 'LISPING_E_VALUE_ORDER', message, hint: 'Sort.' }, '', PLAIN);
  expect(format('Short')).toMatch(/^error Short {2}LISPING_E_VALUE_ORDER\n/);
  for (const length of [50, 51, 52, 70, 130]) {
    for (const line of format('ab '.repeat(length / 3)).split('\n')) {
      expect(stringWidth(line)).toBeLessThanOrEqual(80);
    }
  }
});

test('progress repeats the last update with its age until it is stopped', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const shown: string[] = [];
  const progress = keepAlive({
    ...NO_PROGRESS,
    update: ({ label, timing = [] }) => shown.push([label, ...timing].join(' ')),
  });
  progress.update({ label: 'a', done: 0, total: 1 });
  progress.update({ label: 'b', done: 0, total: 1 });
  vi.advanceTimersByTime(2000);
  progress.stop();
  vi.advanceTimersByTime(2000);
  expect(shown).toEqual(['a', 'b', 'b for 1s', 'b for 2s']);
});
