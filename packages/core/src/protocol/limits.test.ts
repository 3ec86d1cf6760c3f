import { expect, test } from 'vitest';
import { checkJobLimits, counterLimitError, jsonBytes, shortenError } from './limits.ts';

test('a job may have 5,000 reduces and 100 KB of parameters', () => {
  const parameters = { a: 'x'.repeat(99_992) };
  expect(() => checkJobLimits({ reduces: 5_000, parameters })).not.toThrow();
  expect(() => checkJobLimits({ reduces: 5_001, parameters })).toThrow('5,001 reduce tasks');
  expect(() => checkJobLimits({ reduces: 1, parameters: { a: 'é'.repeat(50_000) } })).toThrow(
    'take 100,008 bytes',
  );
});

test('counters may take 100 KB, even with escaped names and the longest numbers', () => {
  const longest = -0.0000012345678901234567;
  const counters = (length: number) => ({ ['\0'.repeat(length)]: longest, '\x01': longest });
  expect(jsonBytes(counters(16_655))).toBe(99_995);
  expect(counterLimitError(counters(16_655))).toBeNull();
  expect(counterLimitError(counters(16_656))?.message).toContain('100,001 bytes');
});

test('a shortened error fits into a message even if every character is escaped', () => {
  const text = '\0'.repeat(100_000);
  const error = shortenError({
    code: 'LISPING_E_JOB_THREW',
    message: text,
    hint: text,
    record: { kind: 'record', input: text, offset: 7, text },
    where: { file: text, line: 1, column: 2, library: { file: text, line: 3, column: 4 } },
    printed: `${text}last`,
  });
  expect(jsonBytes(error)).toBeLessThan(110_000);
  expect(error.printed?.slice(-4)).toBe('last');
  expect(error).toMatchObject({
    record: { offset: 7 },
    where: { line: 1, column: 2, library: { line: 3 } },
  });
  expect(error.message.at(-1)).toBe('…');
});
