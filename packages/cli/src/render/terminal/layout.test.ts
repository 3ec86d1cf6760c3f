import { shellCommand, shellQuote } from '@lisping/core';
import { expect, test } from 'vitest';
import { escapeCommand, escapeJson, escapeLine } from './escape.ts';
import { wrap } from './layout.ts';

const PATH = "Ann's  `new` cafe\u0301 exports/a b.csv";

test.each([
  shellCommand`lisping head ${PATH} --rows 5`,
  shellCommand`--input ${PATH} --recursive`,
  '`hdfs dfs -mv a b`',
  shellQuote(PATH),
])('keeps %s on one line', (span) => {
  expect(wrap(`Don't wait, use ${span}, then retry.`, 2, 14)).toBe(
    `Don't wait,\n  use\n  ${span},\n  then retry.`,
  );
});

test.each(["the users' files aren't the jobs' files", '`a === b && c`', '`export default job`'])(
  'wraps %s',
  (text) => expect(wrap(text, 0, 1)).toBe(text.replaceAll(' ', '\n')),
);

test('escapes control characters in the notation of each kind of text', () => {
  expect(escapeLine('a\u202Eb')).toBe(String.raw`a\u{202e}b`);
  expect(escapeJson('{\n"a\u009B"}')).toBe('{\n"a\\u009b"}');
  expect(escapeCommand(shellQuote('a\u001B\tb'))).toBe("'a'$'\\x1b''\tb'");
});

test('does not wrap a text that quotes a huge field', () => {
  const field = '語 '.repeat(500_000);
  expect(wrap(`${field}\n\u001B`, 2, 80)).toBe(`${field}\n  \\x1b`);
});
