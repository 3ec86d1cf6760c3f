// The functions with which a dataset begins: `read`, `tryRead` and `fromRows`.
import {
  declarations,
  validateRow,
  isLispingError,
  withSite,
  type InputFormat,
  type Untyped,
} from '@lisping/core';
import { withRowFiles } from '@lisping/core/formats';
import { currentCall, restateInvalid, type MethodCall } from '../logical/call.ts';
import type { ReadNode } from '../logical/nodes.ts';
import { expectArgument } from './arguments.ts';
import { typed } from './dataset.ts';
import { rejectionLimitOf, separate } from './rejections.ts';
import {
  acceptedRecordsOf,
  outcomesOf,
  rejectedRecordsOf,
  type RejectedRecord,
} from '../logical/rejected.ts';
import type { ValidRow } from './row-types.ts';
import type { Dataset as TypedDataset, RejectionOptions, Separated } from './types.ts';

/**
 * The rows of the input called `name`, which `--input name=PATH` binds. A program may read it more
 * than once, also with other formats. Directories called `column=value` below the path are read
 * too.
 *
 * @throws `LISPING_E_JOB_SHAPE` unless the name consists of letters, digits, `_` and `-`.
 * `LISPING_E_FORMAT` for Parquet, ORC or Avro without a schema, and for CSV with a schema but no
 * `header`.
 * @example
 * const sales = read(
 *   'sales',
 *   csv({ header: true, schema: { shop: 'string', amount: 'number' } }),
 * );
 */
export function read<R>(name: string, format: InputFormat<R>): TypedDataset<R> {
  return typed(readNode(currentCall('read'), name, format));
}

/**
 * Like `read`, but a record that cannot be parsed or does not fit the schema goes to `rejected`. A
 * file that cannot be read at all, or whose header lacks a required column, still fails the run.
 * Each result that is used reads the input, with all columns of the schema. For `maxRejected`, the
 * first of these reads counts the records. One more pass reads the input only if there are too many
 * rejected ones, if Hadoop reports no counters, or if the program has read this input before.
 *
 * @throws The same as `read`. The run fails with `LISPING_E_EXPECTATION` if more than `maxRejected`
 * is rejected.
 * @example
 * const { rows, rejected } = tryRead('events', jsonLines({ schema: { id: 'int' } }));
 * export default outputs({ events: rows, rejected });
 */
export function tryRead<R>(
  name: string,
  format: InputFormat<R>,
  options?: RejectionOptions,
): Separated<R, RejectedRecord> {
  const call = currentCall('tryRead');
  const node = readNode(call, name, format);
  const limit = rejectionLimitOf(call, options);
  if (limit !== undefined) {
    const { rows, rejected } = separate(
      { ...node, keeps: 'outcomes', format: outcomesOf(node.format) },
      limit,
    );
    return { rows: typed(rows), rejected: typed(rejected) };
  }
  return {
    rows: typed({ ...node, keeps: 'rows', format: acceptedRecordsOf(node.format) }),
    rejected: typed({ ...node, keeps: 'rejected', format: rejectedRecordsOf(node.format) }),
  };
}

function readNode(call: MethodCall, name: string, format: InputFormat<unknown>): ReadNode {
  const isName = typeof name === 'string' && /^[\w-]+$/.test(name);
  expectArgument(call, isName, "the name of an input, such as 'sales', and not its path", name);
  const isFormat = typeof format?.open === 'function';
  expectArgument(call, isFormat, 'an input format, such as lines()', format);
  declarations()?.inputs.add(name);
  return { kind: 'read', call, name, format: asTable(call, format), columns: null };
}

/** Adapts an input format for use in a dataset. Errors in its options point to the call site. */
function asTable(call: MethodCall, format: InputFormat<unknown>): InputFormat<unknown> {
  try {
    format.csv?.assertReadable();
    return withRowFiles(format.table?.forDataset(format) ?? format);
  } catch (error) {
    throw isLispingError(error) ? withSite(error, call.site) : error;
  }
}

/**
 * A few rows that the program gives itself. Every task evaluates them again.
 *
 * @throws `LISPING_E_ROW` for an invalid row.
 * @example
 * const rates = fromRows([
 *   { currency: 'EUR', rate: 1.08 },
 *   { currency: 'USD', rate: 1 },
 * ]);
 */
export function fromRows<T = Untyped>(rows: Iterable<T & ValidRow<T>>): TypedDataset<T> {
  const call = currentCall('fromRows');
  const isIterable = typeof rows === 'object' && rows !== null && Symbol.iterator in rows;
  expectArgument(call, isIterable, 'an array', rows);
  const all = [...rows];
  try {
    for (const row of all) validateRow(row);
  } catch (error) {
    throw restateInvalid(call, 'row', error);
  }
  return typed({ kind: 'rows', call, rows: all });
}
