// Validates the frame of `w.aggregate()`.
import { isDecimal, isStruct } from '@lisping/core';
import { readDuration, type Duration } from '@lisping/core/formats';
import { callError, restateInvalid, type MethodCall } from '../logical/call.ts';
import type { Order, RangeFrame, WindowFrame } from '../logical/expressions.ts';
import { asCount, expectArgument } from './arguments.ts';

const FRAMES = "a frame such as { rows: 6 }, { range: { days: 6 } }, { range: 100 } or 'all'";

/** `order` is that of the rows in each group. */
export function asFrame(call: MethodCall, frame: unknown, order: Order | undefined): WindowFrame {
  if (frame === undefined) return { kind: 'soFar', hasTies: false };
  if (frame === 'all') return { kind: 'all' };
  const [[name, size] = [], ...others] = isStruct(frame) ? Object.entries(frame) : [];
  expectArgument(call, (name === 'rows' || name === 'range') && others.length === 0, FRAMES, frame);
  if (size === Infinity) return { kind: 'soFar', hasTies: name === 'range' };
  if (name === 'rows') return { kind: 'rows', preceding: asCount(call, size) };
  const [key, ...otherKeys] = order?.columns ?? [];
  if (key !== undefined && otherKeys.length === 0)
    return { kind: 'range', key, width: asWidth(call, size) };
  throw callError(call, 'LISPING_E_JOB_SHAPE', 'A frame with a range needs exactly one sort key', {
    hint: "Sort the groups only by the number or the time that the range measures, as in `groupBy('shop').sortBy('day')`.",
  });
}

function asWidth(call: MethodCall, size: unknown): RangeFrame['width'] {
  const expected = 'a range that is not negative';
  if (Number.isFinite(size) || typeof size === 'bigint' || isDecimal(size)) {
    const text = String(size);
    expectArgument(call, !text.startsWith('-'), expected, size);
    return text;
  }
  try {
    const parts = Object.values(readDuration('aggregate', size));
    expectArgument(
      call,
      parts.every((part) => part >= 0),
      expected,
      size,
    );
  } catch (error) {
    throw restateInvalid(call, 'value', error);
  }
  return size as Duration; // validated above
}
