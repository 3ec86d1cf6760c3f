// Adapts the format of a `read`, so that its records are counted once, however many branches read
// them.
import {
  adaptParsers,
  counterOf,
  withOverrides,
  type InputFormat,
  type RecordParser,
  type RowCounts,
} from '@lisping/core';
import type { Source } from '../planner/pass.ts';
import { countingRejected, type RowCounter } from './row-counter.ts';

/**
 * Returns the format that reads a source's files, adapted so that no record is counted twice, or
 * null if the source is not a `read`. `counting` is present if the records of the source count as
 * the input of the run.
 */
export function formatOf(
  source: Source,
  counting: { readonly counts: RowCounts; readonly rows: RowCounter } | null,
): InputFormat<unknown> | null {
  if (source.kind !== 'input' || source.node.kind !== 'read') return null;
  const { format, keeps, call } = source.node;
  if (source.isRepeated) return silent(format);
  if (counting === null) return withoutInputCount(format);
  if (keeps === undefined) return format;
  const counted = countingRejected(format, counting.counts);
  const isLimitedCsv = keeps === 'outcomes' && format.csv !== undefined;
  return isLimitedCsv ? counting.rows.countingExtraLines(counted, call) : counted;
}

/**
 * Returns a format that does not count input records, for a second `read` of an input. Its other
 * counters remain.
 */
function withoutInputCount(format: InputFormat<unknown>): InputFormat<unknown> {
  return adaptParsers(format, ({ emit, context }) => {
    const count: typeof context.count = (name, n) => {
      if (name !== counterOf('inputRecords')) context.count(name, n);
    };
    return { emit, context: { ...context, count } };
  });
}

/**
 * Returns a format that reports no counters or warnings, for a branch that repeats another branch's
 * read.
 */
function silent(format: InputFormat<unknown>): InputFormat<unknown> {
  const quiet = { count() {}, warn() {} };
  return adaptParsers(format, ({ emit, context }) => ({ emit, context: { ...context, ...quiet } }));
}

/**
 * Returns a format that ends its split at the first error, if the task `isProbing` for the sample
 * of a join. Such a split may start within a quoted field of CSV.
 * The join itself then reports any real error.
 */
export function endingAtError(
  format: InputFormat<unknown>,
  isProbing: () => boolean,
): InputFormat<unknown> {
  return withOverrides(format, {
    open(split, emit, context): RecordParser {
      const parser = format.open(split, emit, context);
      if (!isProbing()) return parser;
      let hasFailed = false;
      const attempt = <T>(step: () => T): T | undefined => {
        try {
          return hasFailed ? undefined : step();
        } catch {
          hasFailed = true;
          return undefined;
        }
      };
      return withOverrides(parser, {
        write: (chunk) => attempt(() => parser.write(chunk)) ?? false,
        end: () => attempt(() => parser.end()),
      });
    },
  });
}
