// Which of the compiler's errors are the user's.
import { expect, test } from 'vitest';
import type { Scope } from './config.ts';
import { parseDiagnostics, userErrors } from './diagnostics.ts';

const codesOf = (scope: Scope, ...lines: string[]): number[] =>
  userErrors(parseDiagnostics(lines.join('\n'), '/tmp'), scope).map(({ code }) => code);

const MISSPELLED = "job.ts(4,28): error TS2551: Property 'staus' does not exist.";
const UNTYPED = "job.ts(5,9): error TS7006: Parameter 'n' implicitly has an 'any' type.";

test('an error has its place, and all lines of its message', () => {
  expect(
    parseDiagnostics('../a (1)/job.ts(2,3): error TS2322: One.\r\n  Two.\r\n', '/tmp/check'),
  ).toEqual([
    { at: { file: '/tmp/a (1)/job.ts', line: 2, column: 3 }, code: 2322, message: 'One. Two.' },
  ]);
});

test('libraries, missing declarations and their consequences are no errors', () => {
  expect(
    codesOf(
      'check',
      "node_modules/lib/index.ts(1,1): error TS2322: Type 'string' is not assignable.",
      "job.ts(1,15): error TS7016: Could not find a declaration file for module 'lodash'.",
      UNTYPED,
      MISSPELLED,
    ),
  ).toEqual([2551]);
});

test('otherwise an implicit any fails `check`, but does not stop a run', () => {
  expect(codesOf('check', UNTYPED, MISSPELLED)).toEqual([7006, 2551]);
  expect(codesOf('run', UNTYPED, MISSPELLED)).toEqual([2551]);
});
