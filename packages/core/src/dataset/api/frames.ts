// Validates the frame of `w.aggregate()`.
import { isDecimal, isStruct, recordText } from '@lisping/core';
import { readDuration, type Duration } from '@lisping/core/formats';
import { callError, restateInvalid, type MethodCall } from '../logical/call.ts';
import type { Order } from '../logical/expressions.ts';
import { isMeasured, TIES, type RangeExtent, type WindowFrame } from '../logical/window-columns.ts';

export const FRAME_HINT =
  "Pass a frame as in `w.aggregate((a) => a.mean('x'), { rows: 6 })`. The others are `{ range: { days: 6 } }`, `{ range: 100 }` and 'all'. To look ahead, give the extents before and after the row, as in `{ rows: [3, 3] }`.";

const SIGN_HINT =
  'The first extent counts backward from the row, and the second forward. So `{ rows: [3, 3] }` has three rows on each side, and `{ rows: [3, -1] }` has the three rows before. For one later row, use w.lead().';

/** The length of an average month, which is only used to compare the extents of a frame. */
const MONTH_DAYS = 365.25 / 12;
const DAY_MILLISECONDS = 86_400_000;

/** `order` is that of the rows in each group. */
export function asFrame(call: MethodCall, frame: unknown, order: Order | undefined): WindowFrame {
  if (frame === undefined) return { kind: 'rows', before: null, after: 0 };
  if (frame === 'all') return { kind: 'all' };
  const invalid = (hint = FRAME_HINT): Error =>
    callError(call, 'LISPING_E_JOB_SHAPE', `Invalid frame ${recordText(frame)}`, { hint });
  const [[kind, size] = [], ...others] = isStruct(frame) ? Object.entries(frame) : [];
  const extents: unknown[] = Array.isArray(size) ? size : [size, 0];
  if (others.length > 0 || extents.length !== 2 || (kind !== 'rows' && kind !== 'range'))
    throw invalid();
  const isCount = (extent: unknown): boolean => extent === Infinity || Number.isSafeInteger(extent);
  if (kind === 'rows' && !extents.every(isCount)) throw invalid();

  const back = measure(call, extents[0]);
  const forward = measure(call, extents[1]);
  if (Number.isNaN(back + forward) || Math.min(back, forward) === -Infinity) throw invalid();
  const before = toRangeExtent(extents[0]);
  const after = toRangeExtent(extents[1]);
  const measured = [before, after].filter(isMeasured);
  if (measured.length === 2 && typeof before !== typeof after)
    throw invalid('Give two durations or two numbers. 0 and Infinity go with either.');
  // Spark writes a centered frame as (-3, 3), which here would silently be the third row ahead.
  if (back + forward < 0 || (back < 0 && back + forward === 0)) throw invalid(SIGN_HINT);

  if (before === null && after === null) return { kind: 'all' };
  if (kind === 'rows')
    return { kind, before: before === null ? null : back, after: after === null ? null : forward };
  if (measured.length === 0) return { kind, key: null, before, after };
  const [key, ...otherKeys] = order?.columns ?? [];
  if (key !== undefined && otherKeys.length === 0) return { kind, key, before, after };
  throw callError(call, 'LISPING_E_JOB_SHAPE', 'A frame with a range needs exactly one sort key', {
    hint: "Sort the groups only by the number or the time that the range measures, as in `groupBy('shop').sortBy('day')`.",
  });
}

/**
 * Returns the approximate size of an extent, in milliseconds for a duration. Returns NaN for a
 * duration with both positive and negative fields.
 */
function measure(call: MethodCall, extent: unknown): number {
  if (isNumeric(extent)) return Number(String(extent));
  try {
    const { months, days, milliseconds, microseconds } = readDuration('window', extent);
    const parts = [months, days, milliseconds, microseconds];
    if (Math.min(...parts) < 0 && Math.max(...parts) > 0) return Number.NaN;
    return (months * MONTH_DAYS + days) * DAY_MILLISECONDS + milliseconds + microseconds / 1000;
  } catch (error) {
    throw restateInvalid(call, 'value', error);
  }
}

/** Converts an extent that `measure` has validated. */
function toRangeExtent(extent: unknown): RangeExtent {
  if (extent === Infinity) return null;
  if (!isNumeric(extent)) return extent as Duration;
  return Number(String(extent)) === 0 ? TIES : String(extent);
}

function isNumeric(value: unknown): boolean {
  return typeof value === 'number' || typeof value === 'bigint' || isDecimal(value);
}
