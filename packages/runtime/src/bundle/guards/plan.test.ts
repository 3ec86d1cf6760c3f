import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readAllowComments } from './allow-comments.ts';
import { planGuards } from './plan.ts';

/** Returns the guards of some code, with all that they know of their operands. */
function guardsOf(code: string): readonly string[] {
  const place = { file: 'job.ts', line: 1, column: 1, allowed: undefined };
  return planGuards(code, { paths: [], locate: () => place })!.definitions;
}

/** The variables are `A`, `B` and `C`. */
const BODIES = [
  'return A.price !== B;',
  'return A === B || A.compare(B) === 0;',
  'if (A.day === B) return 0; return C(A.day, B);',
  'return A.price < B ? B : A.price;',
  'return A.price < B ? A.limit : C;',
  'let n = 0; for (const each of B) if (each.score > A) A = each.score; return n < C;',
  'return A.price < 10 && A.price > 0 && B < 3;',
  'return A + B.price * B.count;',
  'const n = +A; return C(n) || B.staus;',
  'return [{ status: A.staus }, (({ staus: value }) => value === B)(A)];',
];
/** Names of properties, of globals, and of functions that excuse an operator. */
const NAMES = [
  'price',
  'day',
  'limit',
  'score',
  'compare',
  'staus',
  'isNaN',
  'performance',
  'Infinity',
  'x',
];

test('renaming a variable never changes the guards', async () => {
  const names = fc.uniqueArray(fc.constantFrom(...NAMES), { minLength: 3, maxLength: 3 });
  await fc.assert(
    fc.property(fc.constantFrom(...BODIES), names, (body, chosen) => {
      const code = `export function f(A, B, C) { ${body} }`;
      const renamed = code.replaceAll(/\b[ABC]\b/g, (name) => chosen['ABC'.indexOf(name)]!);
      expect(guardsOf(renamed)).toEqual(guardsOf(code));
    }),
  );
});

test('a comment excuses the next line that is no comment', () => {
  const source = [
    '// lisping-allow LISPING_W_NULL_AS_ZERO: a reason',
    '// that goes on.',
    '  //lisping-allow LISPING_W_TIME_SPELLING.',
    'first();',
    'second(); // lisping-allow LISPING_W_NULL_AS_ZERO',
    'third();',
  ];
  expect([...readAllowComments('job.ts', source.join('\r\n'))]).toEqual([
    [4, ['LISPING_W_NULL_AS_ZERO', 'LISPING_W_TIME_SPELLING']],
  ]);
});

test.each([
  ['LISPING_W_NULL_AS_ZER0', 'Did you mean "LISPING_W_NULL_AS_ZERO"?'],
  ['LISPING_W_EMPTY_INPUT', '--allow LISPING_W_EMPTY_INPUT'],
  ['', 'LISPING_W_DECIMAL_EQUALITY'],
])('a comment with the code "%s" is an error', (code, hint) => {
  expect(() => readAllowComments('job.ts', `\n  // lisping-allow ${code}\n`)).toThrow(
    expect.objectContaining({
      code: 'LISPING_E_JOB_COMPILE',
      where: { file: 'job.ts', line: 2, column: 3 },
      hint: expect.stringContaining(hint),
    }),
  );
});

function writeSum(terms: number): string {
  const sum = Array.from({ length: terms }, (_, at) => `x.a * ${at}`).join(' + ');
  return `export function f(x) { return ${sum}; }`;
}

test('a generated sum of 2,000 terms gets its guards', () => {
  expect(guardsOf(writeSum(2000)).length).toBeGreaterThan(2000);
});

test('a generated chain of 4,000 constants gets its guards', () => {
  const chain = Array.from({ length: 4000 }, (_, at) => `const v${at + 1} = v${at};`).join('');
  const code = `export function f(x) { const v0 = 1; ${chain} return x < v4000; }`;
  expect(guardsOf(code).length).toBeGreaterThan(0);
});

// The depth at which a library overflows the stack depends on what V8 has compiled by then.
test.each([3500, 5000, 50_000])('a sum of %i terms is no internal error', (terms) => {
  expect(() => planGuards(writeSum(terms), { paths: [], locate: () => undefined })).not.toThrow();
});
