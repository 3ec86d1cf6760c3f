// The `malformed` option, shared by the formats whose records can fail to parse.
import { counterOf, type FormatContext, LispingError, type RecordRef } from '@lisping/core';
import { assertChoice } from './options.ts';

const SAMPLE_LENGTH = 100;
const SKIPPING =
  "To skip and count such records, set `malformed: 'skip'`. To keep them, use tryRead().";
const SKIPPING_DELETES =
  "The run replaces this file, so `malformed: 'skip'` or tryRead() would delete such records from the table.";

/** The option of formats whose records can fail to parse. */
export interface MalformedOption {
  /**
   * What to do with a record that cannot be parsed. `'skip'` counts it in
   * `lisping.malformed_records`, and reports a warning with a sample. [default: `'fail'`]
   */
  readonly malformed?: 'fail' | 'skip';
}

/** A record that cannot be parsed. */
export interface MalformedRecord {
  /**
   * Says what is wrong, but not where. It must depend only on the record, since `tryRead()` writes
   * it.
   */
  readonly problem: string;
  /**
   * More about the problem, shown after the file and offset. Like `problem`, it must depend only on
   * the record.
   */
  readonly detail?: string;
  readonly record: Omit<RecordRef, 'kind'>;
  /** The line on which the record starts, counted from 1, if the format knows it. */
  readonly line?: number | undefined;
  /** A remedy other than skipping the record. */
  readonly hint: string;
  readonly cause?: unknown;
}

/** Throws `LISPING_E_RECORD`, or returns if the record is skipped or rejected. */
export type OnMalformed = (malformed: MalformedRecord) => void;

/** @throws `LISPING_E_FORMAT` if the option is invalid. */
export function skipsMalformed(format: string, { malformed = 'fail' }: MalformedOption): boolean {
  assertChoice(format, 'malformed', malformed, ['fail', 'skip']);
  return malformed === 'skip';
}

/** Creates the handler for one split. */
export function createMalformedHandler(skips: boolean, context: FormatContext): OnMalformed {
  const { reject } = context;
  if (reject !== undefined) {
    return ({ problem, detail, hint, record: { offset, text } }) =>
      reject({ offset, text, reason: withDetail(problem, detail) }, hint);
  }
  return (malformed) => {
    const { record, hint } = malformed;
    if (!skips) {
      const remedy = context.isRewrite === true ? SKIPPING_DELETES : SKIPPING;
      throw malformedError({ ...malformed, hint: `${hint} ${remedy}` });
    }
    context.count(counterOf('malformedRecords'), 1);
    context.warn('LISPING_W_MALFORMED_RECORD', () => {
      const { text } = record;
      const sample = text.length > SAMPLE_LENGTH ? `${text.slice(0, SAMPLE_LENGTH)}…` : text;
      return {
        message: `${messageOf(malformed)}. Skipped: \`${sample.replace(/\p{Cc}/gu, ' ')}\``,
      };
    });
  };
}

/** The error for a record that is neither skipped nor rejected. */
export function malformedError(malformed: MalformedRecord): LispingError {
  const { record, cause, hint } = malformed;
  return new LispingError('LISPING_E_RECORD', messageOf(malformed), {
    record: { kind: 'record', ...record },
    cause,
    hint,
  });
}

function messageOf({ problem, detail, record, line }: MalformedRecord): string {
  const place = line === undefined ? record.input : `${record.input}:${line}`;
  return withDetail(`${problem} in ${place} at byte ${record.offset}`, detail);
}

function withDetail(text: string, detail: string | undefined): string {
  return detail === undefined ? text : `${text}: ${detail}`;
}
