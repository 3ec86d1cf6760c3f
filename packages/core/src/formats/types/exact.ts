// Variants of the types that round, for a run that reads a table and replaces its files.
//
// `date` reads 08:30:00.123456 as 08:30:00.123. That is harmless while the file stays. But a run
// that erases one row writes all others back, and their microseconds would be gone for good. So
// there, such a value fails the run.
import { LispingError, parseDecimal } from '@lisping/core';
import { mapLeaves, type Field, type ScalarType } from './column-type.ts';

/**
 * Returns a field whose values are read as usual, except that one which would be rounded throws
 * `roundingError`.
 */
export function withoutRounding<F extends Field>(field: F, file: string): F {
  return mapLeaves(field, ({ type, path }): ScalarType => {
    const { rounding } = type;
    if (rounding === undefined) return type;
    const refuse = (stored: string | number): never => {
      const problem = `${stored} in the column "${path}", which has the type ${type.name}`;
      throw roundingError(
        file,
        problem,
        `Declare the column as ${rounding.alternative}, in the input and the output.`,
      );
    };
    return {
      ...type,
      refusesRounding: true,
      fromText(text) {
        const value = type.fromText(text);
        return value === undefined || rounding.isExact(value, text) ? value : refuse(text);
      },
      fromValue(stored) {
        const value = type.fromValue(stored);
        const isRounded =
          typeof stored === 'number' && value !== undefined && !Object.is(value, stored);
        return isRounded ? refuse(stored) : value;
      },
    };
  });
}

/**
 * Unlike a malformed record, this error cannot be skipped or rejected, which would delete the row.
 */
export function roundingError(file: string, value: string, remedy: string): LispingError {
  const message = `The run replaces ${file}, and would round its value ${value}`;
  return new LispingError('LISPING_E_TABLE_MISMATCH', message, {
    hint: `The table is unchanged. ${remedy}`,
  });
}

/** Returns true if a number is printed with the value of `numeral`, as 0.1 is for `0.10`. */
export function printsAs(value: number, numeral: string): boolean {
  const printed = String(value);
  if (printed === numeral) return true;
  const exact = parseDecimal(numeral);
  return exact !== undefined && parseDecimal(printed)?.compare(exact) === 0;
}
