import { expect, test } from 'vitest';
import { createWarning } from './warnings.ts';
import type { LispingError } from './lisping-error.ts';
import { VARIANTS, WARNINGS } from './warning-codes.ts';
import { enforceWarnings, rejectWarnings } from './warning-policy.ts';

const WARNING = {
  note: createWarning('LISPING_W_NO_CHECKPOINT', 'Slow'),
  doubt: createWarning('LISPING_W_EMPTY_OUTPUT', 'No output'),
  stop: createWarning('LISPING_W_EMPTY_INPUT', 'No input'),
};

function codeThrownBy(action: () => void): string | null {
  try {
    action();
    return null;
  } catch (error) {
    return (error as LispingError).code;
  }
}

test.each([
  ['note', false, null],
  ['note', true, null],
  ['doubt', false, null],
  ['doubt', true, 'LISPING_E_STRICT'],
  ['stop', false, 'LISPING_E_STOPPED'],
  ['stop', true, 'LISPING_E_STOPPED'],
] as const)('a %s with strict: %s fails a run with %s, unless allowed', (name, strict, code) => {
  const warning = WARNING[name];
  expect(codeThrownBy(() => enforceWarnings([warning], { strict, allow: [] }))).toBe(code);
  expect(codeThrownBy(() => enforceWarnings([warning], { strict, allow: [warning.code] }))).toBe(
    null,
  );
});

test('--allow exempts only its own code', () => {
  const { doubt, stop } = WARNING;
  expect(() => rejectWarnings([doubt, stop], [doubt.code])).toThrow(/^No input \(\w+\)$/);
});

test.each([
  ['LISPING_W_MISSING_COLUMN.fallback', 'LISPING_W_MISSING_COLUMN.typo', '.fallback`'],
  ['LISPING_W_ENVIRONMENT', 'LISPING_W_ENVIRONMENT.cluster', '.default`'],
] as const)("the hint's flag for %s does not lift %s, but their code does", (shown, other, end) => {
  const [doubt, stop] = [createWarning(shown, 'Doubt'), createWarning(other, 'Stop')];
  const flag = doubt.code + end.slice(0, -1);
  expect(() => rejectWarnings([doubt], [])).toThrow(
    expect.objectContaining({ hint: expect.stringContaining(`--allow ${doubt.code}${end}`) }),
  );
  expect(() => rejectWarnings([doubt, stop], [flag])).toThrow(/^Stop \(\w+\)$/);
  expect(() => rejectWarnings([doubt, stop], [doubt.code])).not.toThrow();
});

test('the hint gives the remedy of several warnings once, and then the flag', () => {
  const warnings = ['a', 'b'].map((input) =>
    createWarning('LISPING_W_EMPTY_INPUT', input, 'Fix it.'),
  );
  const hint = 'Fix it. If this is expected, pass `--allow LISPING_W_EMPTY_INPUT.default`.';
  expect(() => enforceWarnings(warnings, { strict: false, allow: [] })).toThrow(
    expect.objectContaining({ hint }),
  );
});

test('the hint of a warning leaves --allow to its error', () => {
  const entries = [...Object.values(WARNINGS), ...Object.values(VARIANTS)];
  expect(entries.filter(({ hint }) => hint.includes('--allow '))).toEqual([]);
});

test('the name of each kind fits a Hadoop counter', () => {
  const kinds = [...Object.keys(WARNINGS), ...Object.keys(VARIANTS)];
  expect(kinds.filter((kind) => kind.length > 40)).toEqual([]);
});
