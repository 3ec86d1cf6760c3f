// Turns the error of a task, or a side effect that was blocked, into a finding.
import type { LispingError, RecordRef } from '@lisping/core';
import type { SideEffect } from '@lisping/runtime/host/instruments';
import type { Subject } from '../harness/harness.ts';
import { recordsAt } from '../records.ts';
import type { Counterexample } from '../result.ts';
import type { Finding } from './invariance.ts';

/**
 * Reports a job's error as a failure, or as a warning if it may come from reading only a part of
 * the input.
 *
 * @throws The error itself if the job is not at fault, that is, if its exit code is not 1.
 */
export function errorFinding(
  error: LispingError,
  records: Counterexample['records'],
  { mayBeIncomplete }: { readonly mayBeIncomplete: boolean },
): Finding {
  if (error.exit !== 1) throw error;
  const { code, message, hint, where } = error;
  return {
    status: mayBeIncomplete ? 'warning' : 'failed',
    code,
    message,
    hint: mayBeIncomplete
      ? `${hint} The cause may also be a record that the sample lacks. If so, check a smaller input that is complete, or pass \`--sample all\`.`
      : hint,
    ...(where && { where }),
    ...(records.length > 0 && { counterexample: { records, outputs: [] } }),
  };
}

export function sideEffectFinding(effect: SideEffect, locate: Subject['locate']): Finding {
  const { code, message, hint } = effect.toError();
  const where = locate(effect);
  return { status: 'failed', code, message, hint, ...(where && { where }) };
}

/**
 * Like `sideEffectFinding`, with the record that a running task had reached as the counterexample.
 */
export function sideEffectOfTask(
  { effect, record }: { readonly effect: SideEffect; readonly record: RecordRef | undefined },
  locate: Subject['locate'],
): Finding {
  const counterexample = { records: recordsAt(record), outputs: [] };
  return { ...sideEffectFinding(effect, locate), counterexample };
}
