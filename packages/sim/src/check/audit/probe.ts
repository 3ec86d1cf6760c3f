// Probes a user's function: makes an extra call whose result the run does not use, and hashes that
// result. `lisping check` compares two probes of the same row to detect a function that is not
// deterministic.
import {
  errorMessage,
  estimateBytes,
  isPlainObject,
  isTangled,
  recordText,
  shorten,
  type Invocation,
  type UserFunction,
  withGuards,
} from '@lisping/core';
import { createRowCodec } from '@lisping/core/formats';
import { hashText, mixKey } from '@lisping/runtime/host/instruments';
import { isOutOfBudget } from '../budget.ts';
import { LINES_MAX, toExcerpt, type Excerpt } from '../harness/difference.ts';

/**
 * The result of a probe. `hash` covers all rows that the function has yielded, and `lines` shows
 * the first few.
 */
export interface ProbeResult {
  readonly hash: number;
  readonly excerpt: Excerpt;
  readonly hasThrown: boolean;
}

const SHOWN_LENGTH = 200;
const VALUE_BYTES_MAX = 8 * 2 ** 20;
const CLIPPED_LENGTH = 10_000;
/** The codec for fingerprints. All programs can share it, since fingerprints are never decoded. */
const FINGERPRINTS = createRowCodec();

/**
 * Probes a function. An exception in the function becomes part of the result. `onResult` is called
 * for each result, and may throw an error that `isOutOfBudget`, which ends the probe and is
 * rethrown.
 */
export function runProbe(
  { probe }: UserFunction,
  invocation: Invocation,
  onResult: () => void = () => {},
): ProbeResult {
  const lines: string[] = [];
  let count = 0;
  let hash = 0;
  try {
    // The audit may have changed the row, so a guard would judge values that no run has.
    withGuards(null, () =>
      probe(invocation, (result) => {
        onResult();
        hash = mixKey(hash, hashText(fingerprintOf(result)));
        if (++count <= LINES_MAX) lines.push(show(result));
      }),
    );
    return { hash, excerpt: toExcerpt(lines, count), hasThrown: false };
  } catch (error) {
    if (isOutOfBudget(error)) throw error;
    return { hash: 0, excerpt: { lines: [`error: ${errorMessage(error)}`] }, hasThrown: true };
  }
}

export function differ(a: ProbeResult, b: ProbeResult): boolean {
  return a.hash !== b.hash || a.hasThrown !== b.hasThrown;
}

/**
 * Returns text by which to compare values. It also accepts values that are not valid rows, as a key
 * or the result of a filter may be.
 */
export function fingerprintOf(value: unknown): string {
  const bounded = withoutBulk(value);
  try {
    return FINGERPRINTS.toText(bounded);
  } catch {
    return recordText(bounded);
  }
}

/**
 * Replaces each long string in a huge value by its prefix and its length, so that a probe does not
 * cost far more than the real call. A tangled value is replaced by its description. Other values
 * are returned unchanged.
 */
function withoutBulk(value: unknown): unknown {
  if (isTangled(value)) return recordText(value);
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

/**
 * Formats a change as "BEFORE to AFTER". It omits a long common prefix, which would hide the
 * difference.
 */
export function showChange(before: string, after: string): string {
  let same = 0;
  while (same < before.length && before[same] === after[same]) same++;
  const start = same < SHOWN_LENGTH / 2 ? 0 : same - SHOWN_LENGTH / 4;
  return [before, after]
    .map((text) => (start > 0 ? '…' : '') + shorten(text.slice(start), SHOWN_LENGTH))
    .join(' to ');
}

/**
 * Returns the arguments of a real call, including its whole group, for an immediate probe.
 * `context.counter()` is disabled, so that the extra call is not counted.
 */
export function silence(invocation: Invocation): Invocation {
  const whole = { ...invocation, group: invocation.wholeGroup ?? invocation.group };
  return withContext(whole, () => ({ counter: SILENT }));
}

/**
 * Returns the arguments of a real call for a probe that may run later, when the task has moved to
 * another file or group. `context.input` keeps its current value, a large group has only its first
 * rows, and counters are disabled.
 */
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

/**
 * Captures `context.input`. Reading it throws for a row that has no file, and must then throw in
 * the probe too.
 */
function inputOf(context: object): PropertyDescriptor {
  const input = (): unknown => Reflect.get(context, 'input');
  try {
    return { value: input() };
  } catch {
    return { get: input }; // the row has no file
  }
}
