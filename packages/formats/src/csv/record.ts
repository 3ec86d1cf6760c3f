// Converts the fields of a CSV row to the record that `map` receives.
import { type FormatContext, LispingError } from '@lisping/core';
import { createMalformedHandler } from '../malformed.ts';
import { findDuplicate, type CheckedCsvOptions } from './options.ts';

/** An array of fields, or an object keyed by column name. */
export type CsvRecord = string[] | Record<string, string>;

/** Receives a record and its byte offset in the file. */
export type EmitRecord = (record: CsvRecord, offset: number) => void;

/** Converts the rows of one file to records. */
export interface RecordBuilder {
  /** Emits the row, unless it is the header or is skipped as malformed. */
  row(fields: string[], offset: number): void;
  /** Reports a syntax error in the row at `offset`. Returns only if the row is to be skipped. */
  invalid(problem: string, offset: number, text: string): void;
}

/** Lists the remedies for a syntax error that the job does not use yet. */
function quoteHint({ quote, escape, quotedNewlines, relaxQuotes }: CheckedCsvOptions): string {
  return [
    `If quotes are part of the data, set ${relaxQuotes ? '' : '`relaxQuotes: true` or '}\`quote: false\`.`,
    ...(escape === quote ? ['If they are escaped with a backslash, set `escape`.'] : []),
    ...(quotedNewlines ? [] : ['If fields contain line breaks, set `quotedNewlines: true`.']),
  ].join(' ');
}

/** Creates the builder for one split. A malformed header is never skipped. */
export function createRecordBuilder(
  options: CheckedCsvOptions,
  input: string,
  emit: EmitRecord,
  context: FormatContext,
): RecordBuilder {
  const { header, columns, delimiter, relaxColumnCount, skipsMalformed } = options;
  const onMalformed = createMalformedHandler(skipsMalformed, context);
  const describeMismatch = (expected: number, actual: number, offset: number): string =>
    `Expected ${expected} ${expected === 1 ? 'column' : 'columns'}, got ${actual} in ${input} at byte ${offset}`;
  let names = columns;
  const blanks: Record<string, string>[] = []; // by number of fields
  const readHeader = (fields: string[], offset: number): void => {
    const duplicate = findDuplicate(fields);
    if (duplicate !== undefined) {
      const message = `Duplicate column "${duplicate}" in ${input} at byte ${offset}`;
      const record = { input, offset, text: fields.join(delimiter) };
      throw new LispingError('LISPING_E_RECORD', message, { record });
    }
    names = fields;
  };
  return {
    row(fields, offset) {
      if (names === null) {
        if (header) readHeader(fields, offset);
        else emit(fields, offset);
      } else if (fields.length === names.length || relaxColumnCount) {
        if (fields.length > names.length) {
          const { length } = names;
          context.warn('LISPING_W_SURPLUS_FIELDS', () => ({
            message: `${describeMismatch(length, fields.length, offset)}. The surplus fields were dropped`,
          }));
        }
        // Copying a blank record is faster than adding properties, and is safe for `__proto__`.
        const present = names.slice(0, fields.length);
        blanks[present.length] ??= Object.fromEntries(present.map((name) => [name, '']));
        const record = { ...blanks[present.length] };
        present.forEach((name, i) => (record[name] = fields[i]!));
        emit(record, offset);
      } else {
        onMalformed({
          message: describeMismatch(names.length, fields.length, offset),
          record: { input, offset, text: fields.join(delimiter) },
          hint: 'Check `delimiter`, or set `relaxColumnCount: true` to accept rows of any length.',
        });
      }
    },
    invalid(problem, offset, text) {
      const message = `Invalid CSV in ${input} at byte ${offset}: ${problem}`;
      const details = { record: { input, offset, text }, hint: quoteHint(options) };
      if (header && names === null) throw new LispingError('LISPING_E_RECORD', message, details);
      onMalformed({ message, ...details });
    },
  };
}
