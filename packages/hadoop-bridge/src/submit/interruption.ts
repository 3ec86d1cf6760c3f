// The errors that tell the user what has become of an interrupted submission.
import { describePass, isUrl, LispingError, shellCommand, type PassRef } from '@lisping/core';
import { isHdfs } from '@lisping/storage/io';

const CLEANUP_FAILED = 'HDFS is not responding. Hidden files may remain next to the output.';

/**
 * Where a submission was when it was interrupted: its latest application, and any pass on the
 * client.
 */
export interface Position {
  /** The latest application that was sent to YARN. It may be running even if YARN never replied. */
  readonly application: string | null;
  /** The latest pass, if it runs on the client. */
  readonly clientPass: PassRef | null;
}

/** The state of a submission after it was killed. */
export type Interruption =
  /** The application may still be running. `reason` says why the kill failed. */
  | { readonly kind: 'not killed'; readonly reason: string; readonly resumeHint: string | null }
  /** The job had succeeded before the kill. */
  | { readonly kind: 'succeeded'; readonly output: string }
  | { readonly kind: 'killed'; readonly isCleanedUp: boolean; readonly resumeHint: string | null };

/**
 * Returns the error of a submission that was interrupted before it had an application or a pass.
 */
export function interruptedEarly(hint?: string): LispingError {
  return interrupted('before YARN accepted the job', hint);
}

export function interruptionError(
  interruption: Interruption,
  { application, clientPass }: Position,
): LispingError {
  switch (interruption.kind) {
    case 'not killed': {
      const { reason, resumeHint } = interruption;
      const hints = [
        `Kill it with ${shellCommand`yarn application -kill ${application ?? 'ID'}`}.`,
        resumeHint ?? [],
      ];
      return interrupted(
        `but ${application} may still be running: ${reason}`,
        hints.flat().join('\n'),
      );
    }
    case 'succeeded': {
      const { output } = interruption;
      const hint =
        isUrl(output) && !isHdfs(output)
          ? `The complete output is in ${output}.`
          : 'The complete output is in HDFS. Download it with `lisping hdfs get`.';
      const last = clientPass === null ? application : null;
      return interrupted(`after ${last ?? 'the job'} had succeeded`, hint);
    }
    case 'killed': {
      const { resumeHint, isCleanedUp } = interruption;
      const remains = resumeHint ?? (isCleanedUp ? undefined : CLEANUP_FAILED);
      if (clientPass !== null)
        return interrupted(`during pass ${describePass(clientPass)}`, remains);
      if (application === null) return interruptedEarly(remains);
      return interrupted(`and killed ${application}`, remains ?? 'Its partial output was deleted.');
    }
  }
}

function interrupted(detail: string, hint: string | undefined): LispingError {
  return new LispingError('LISPING_E_INTERRUPTED', `Interrupted ${detail}`, { hint });
}
