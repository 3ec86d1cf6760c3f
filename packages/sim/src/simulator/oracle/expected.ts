/**
 * The result of the oracle, the sequential reference run: the parts that a job must produce, or how
 * it must fail.
 */
import type { AnyJob, LispingError } from '@lisping/core';
import type { TaskError } from '@lisping/core/protocol';

export type Expected =
  | {
      readonly kind: 'parts';
      readonly parts: readonly Uint8Array[];
      readonly showLine?: AnyJob['showLine'];
    }
  /** The job must fail with one of `failures`, which has an entry for each failing task. */
  | { readonly kind: 'error'; readonly failures: readonly ExpectedFailure[] };

export interface ExpectedFailure {
  /** The failing record. Null if there is none, as in a combiner, a setup or `source`. */
  readonly record: { readonly input: string; readonly offset: number } | null;
  readonly message: string;
  /** The required error code. If absent, any code is accepted. */
  readonly code?: string;
}

/** The planning error under the `noInput` knob. Its text is journaled, so it feeds trace hashes. */
export const INPUT_MISSING: TaskError = {
  code: 'LISPING_E_INPUT_MISSING',
  message: 'Input not found',
};

/** The error expected for each value of the `outputExists` knob. */
export const OUTPUT_CONFLICT: Readonly<Record<'whole' | 'part', TaskError>> = {
  whole: { code: 'LISPING_E_OUTPUT_EXISTS', message: 'the output directory already exists' },
  part: { code: 'LISPING_E_OUTPUT_TAKEN', message: 'another job has written one of the parts' },
};

/** Expects the given error code, or one of `alternatives` if user code fails first. */
export function expectFailure(
  { code, message }: TaskError,
  alternatives: readonly ExpectedFailure[] = [],
): Expected {
  return { kind: 'error', failures: [{ record: null, message, code }, ...alternatives] };
}

/** Expects a failure at the record of the given error, with any code. */
export function expectError({ message, record }: LispingError): Expected {
  return { kind: 'error', failures: [{ record: record ?? null, message }] };
}
