// Validates the frame of `w.aggregate()`.
import { isDecimal, isStruct, recordText } from '@lisping/core';
import { readDuration, type Duration } from '@lisping/core/formats';
import { callError, restateInvalid, type MethodCall } from '../logical/call.ts';
import type { Order } from '../logical/expressions.ts';
import type { RangeFrame, WindowFrame } from '../logical/window-columns.ts';

export const FRAME_HINT =
  "Pass a frame as in `w.aggregate((a) => a.mean('x'), { rows: 6 })`. The others are `{ range: { days: 6 } }`, `{ range: 100 }` and 'all'. A frame ends at its row, so to look ahead, sort by desc().";

/** `order` is that of the rows in each group. */
export function asFrame(call: MethodCall, frame: unknown, order: Order | undefined): WindowFrame {
  if (frame === undefined) return { kind: 'soFar', hasTies: false };
  if (frame === 'all') return { kind: 'all' };
  const [[name, size] = [], ...others] = isStruct(frame) ? Object.entries(frame) : [];
  const isCount = size === Infinity || (Number.isSafeInteger(size) && Number(size) >= 0);
  if (others.length > 0 || !(name === 'range' || (name === 'rows' && isCount)))
    throw invalidFrameError(call, frame);
  if (size === Infinity) return { kind: 'soFar', hasTies: name === 'range' };
  if (name === 'rows') return { kind: 'rows', preceding: Number(size) };
  const [key, ...otherKeys] = order?.columns ?? [];
  if (key !== undefined && otherKeys.length === 0)
    return { kind: 'range', key, width: asWidth(call, size) };
  throw callError(call, 'LISPING_E_JOB_SHAPE', 'A frame with a range needs exactly one sort key', {
    hint: "Sort the groups only by the number or the time that the range measures, as in `groupBy('shop').sortBy('day')`.",
  });
}

function asWidth(call: MethodCall, range: unknown): RangeFrame['width'] {
  if (Number.isFinite(range) || typeof range === 'bigint' || isDecimal(range)) {
    if (String(range).startsWith('-')) throw invalidFrameError(call, { range });
    return String(range);
  }
  try {
    const parts = Object.values(readDuration('window', range));
    if (parts.some((part) => part < 0)) throw invalidFrameError(call, { range });
  } catch (error) {
    throw restateInvalid(call, 'value', error);
  }
  return range as Duration; // validated above
}

function invalidFrameError(call: MethodCall, frame: unknown): Error {
  const message = `Invalid frame ${recordText(frame)}`;
  return callError(call, 'LISPING_E_JOB_SHAPE', message, { hint: FRAME_HINT });
}
