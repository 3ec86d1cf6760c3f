// An error while minimizing a failure never replaces the verdict. It becomes a warning.
import { createWarning, errorMessage } from '@lisping/core';
import type { SimReply } from './messages.ts';

/** Returns the reply from before the minimization, with a warning about the error that ended it. */
export function notMinimized(verdict: SimReply, error: unknown): SimReply {
  const message = `The failure was not minimized, because of this error: ${errorMessage(error)}`;
  const warning = createWarning('LISPING_W_NOT_MINIMIZED', message);
  return { ...verdict, warnings: [...verdict.warnings, warning] };
}
