// Calls a function of the user's apart from the run, and describes what it gave.
import {
  errorMessage,
  estimateBytes,
  isPlainObject,
  recordText,
  shorten,
  type Invocation,
  type UserFunction,
} from '@lisping/core';
import { createRowCodec } from '@lisping/formats';
import { hashText, mixKey } from '@lisping/host/instruments';
import { isOutOfBudget } from '../budget.ts';

/** A function may yield any number of rows, so only the first few are kept. */
export interface ProbeResult {
  readonly hash: number;
  readonly lines: readonly string[];
  readonly hasThrown: boolean;
}

const LINES_MAX = 8;
const SHOWN_LENGTH = 200;
const VALUE_BYTES_MAX = 8 * 2 ** 20;
const CLIPPED_LENGTH = 10_000;
/** Fingerprints belong to no program, and are never decoded. */
const FINGERPRINTS = createRowCodec();

/** `onResult` is called for each result, and may end the call by throwing as `Meter.tick` does. */
export function runProbe(
  { probe }: UserFunction,
  invocation: Invocation,
  onResult: () => void = () => {},
): ProbeResult {
  const lines: string[] = [];
  let hash = 0;
  try {
    probe(invocation, (result) => {
      onResult();
      hash = mixKey(hash, hashText(fingerprintOf(result)));
      if (lines.length < LINES_MAX) lines.push(show(result));
    });
    return { hash, lines, hasThrown: false };
  } catch (error) {
    if (isOutOfBudget(error)) throw error;
    return { hash: 0, lines: [`error: ${errorMessage(error)}`], hasThrown: true };
  }
}

export function differ(a: ProbeResult, b: ProbeResult): boolean {
  return a.hash !== b.hash || a.hasThrown !== b.hasThrown;
}

/** Returns text that differs for different values. A key or the result of a filter need not be a valid row. */
export function fingerprintOf(value: unknown): string {
  const bounded = withoutBulk(value);
  try {
    return FINGERPRINTS.toText(bounded);
  } catch {
    return recordText(bounded);
  }
}

/** A probe must not cost far more than the call. So of a huge value, only the start of each string counts, and its length. */
function withoutBulk(value: unknown): unknown {
  if (estimateBytes(value) <= VALUE_BYTES_MAX) return value;
  const clip = (item: unknown): unknown => {
    if (typeof item === 'string')
      return item.length > CLIPPED_LENGTH
        ? `${item.slice(0, CLIPPED_LENGTH)}… ${item.length}`
        : item;
    if (Array.isArray(item)) return item.map(clip);
    if (typeof item !== 'object' || item === null || !isPlainObject(item)) return item;
    return Object.fromEntries(Object.entries(item).map(([name, inner]) => [name, clip(inner)]));
  };
  return clip(value);
}

export function show(value: unknown): string {
  return shorten(
    typeof value === 'string' ? JSON.stringify(value) : recordText(withoutBulk(value)),
    SHOWN_LENGTH,
  );
}

/** Leaves out a long common start, which would hide the change. */
export function showChange(before: string, after: string): string {
  let same = 0;
  while (same < before.length && before[same] === after[same]) same++;
  const start = same < SHOWN_LENGTH / 2 ? 0 : same - SHOWN_LENGTH / 4;
  return [before, after]
    .map((text) => (start > 0 ? '…' : '') + shorten(text.slice(start), SHOWN_LENGTH))
    .join(' to ');
}

/** Returns a copy with the arguments of the run's own call, whose context counts nothing. */
export function silence(invocation: Invocation): Invocation {
  const whole = { ...invocation, group: invocation.wholeGroup ?? invocation.group };
  return withContext(whole, () => ({ counter: SILENT }));
}

/** Returns a copy that counts nothing, and that stays valid when the task moves on to another file or group. */
export function detach(invocation: Invocation): Invocation {
  return withContext(invocation, (context) => ({ counter: SILENT, input: inputOf(context) }));
}

const SILENT: PropertyDescriptor = { value() {} };

function withContext(
  invocation: Invocation,
  overrides: (context: object) => PropertyDescriptorMap,
): Invocation {
  const { row, context, group } = invocation;
  if (context === undefined) return invocation;
  return { row, context: Object.create(context, overrides(context)) as object, group };
}

function inputOf(context: object): PropertyDescriptor {
  const input = (): unknown => Reflect.get(context, 'input');
  try {
    return { value: input() };
  } catch {
    return { get: input }; // the row has no file
  }
}
