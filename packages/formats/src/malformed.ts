// The `malformed` option, shared by the formats whose records can fail to parse.
import { type FormatContext, LispingError } from '@lisping/core';
import { assertChoice } from './options.ts';

const SAMPLE_LENGTH = 100;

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
  /** Says what is wrong, and where. */
  readonly message: string;
  readonly record: { readonly input: string; readonly offset: number; readonly text: string };
  /** A remedy other than skipping the record. */
  readonly hint: string;
  readonly cause?: unknown;
}

/** Throws `LISPING_E_RECORD`, or returns if the record is to be skipped. */
export type OnMalformed = (malformed: MalformedRecord) => void;

/** @throws `LISPING_E_FORMAT` if the option is invalid. */
export function skipsMalformed(format: string, { malformed = 'fail' }: MalformedOption): boolean {
  assertChoice(format, 'malformed', malformed, ['fail', 'skip']);
  return malformed === 'skip';
}

/** Creates the handler for one split. */
export function createMalformedHandler(skips: boolean, context: FormatContext): OnMalformed {
  return ({ message, record, hint, cause }) => {
    if (!skips) {
      throw new LispingError('LISPING_E_RECORD', message, {
        record,
        cause,
        hint: `${hint} To skip and count such records, set \`malformed: 'skip'\`.`,
      });
    }
    context.count('lisping.malformed_records', 1);
    context.warn('LISPING_W_MALFORMED_RECORD', () => {
      const { text } = record;
      const sample = text.length > SAMPLE_LENGTH ? `${text.slice(0, SAMPLE_LENGTH)}…` : text;
      return { message: `${message}. Skipped: \`${sample.replace(/\p{Cc}/gu, ' ')}\`` };
    });
  };
}
