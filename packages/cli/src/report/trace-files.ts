// Validates the targets of --trace and --report. They may replace the trace or report of an earlier
// run, but never another file, such as a job or an input that was named by mistake.
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { LispingError, usageError } from '@lisping/core';
import { isSameLocation, toLocation } from '@lisping/storage/io';
import { REPORT_SIGNATURE } from '@lisping/sim/report';

/** The first bytes of each kind of file. A trace is either JSON Lines or in Perfetto's format. */
const SIGNATURES = { trace: ['{"at":', '{"traceEvents":['], report: [REPORT_SIGNATURE] };

/**
 * Returns the two paths, with null for a flag that was not passed.
 *
 * @throws LISPING_E_FILE if one would overwrite another kind of file.
 * @throws LISPING_E_USAGE if one is `-`, or both are the same.
 */
export function validateTraceFiles(flags: {
  readonly trace?: string;
  readonly report?: string;
  readonly input?: readonly string[];
}): { trace: string | null; report: string | null } {
  const { trace = null, report = null, input = [] } = flags;
  if (trace !== null) assertReplaceable('trace', trace, input);
  if (report !== null) assertReplaceable('report', report, input);
  if (trace !== null && report !== null && isSameLocation(toLocation(trace), toLocation(report))) {
    throw usageError('--trace and --report point to the same file', 'Use two different files.');
  }
  return { trace, report };
}

function assertReplaceable(
  kind: 'trace' | 'report',
  path: string,
  inputs: readonly string[],
): void {
  if (path === '-') {
    throw usageError(`--${kind} cannot write to stdout`, 'Pass a file name. For "-", write ./-');
  }
  // Pipes, devices and empty files hold nothing to lose. A bad path fails later, when it is opened.
  const stats = orNull(() => statSync(path));
  if (stats === null || !stats.isFile() || stats.size === 0) return;
  const isInput = inputs.some((input) => isSameLocation(toLocation(input), toLocation(path)));
  const hasSignature = (signature: string): boolean =>
    orNull(() => readPrefix(path, signature.length)) === signature;
  if (!isInput && SIGNATURES[kind].some(hasSignature)) return;
  const reason = isInput ? 'an input' : `not a ${kind}`;
  throw new LispingError(
    'LISPING_E_FILE',
    `--${kind} would overwrite ${path}, which is ${reason}`,
    {
      hint: 'Choose another file name, or delete the file first.',
    },
  );
}

function readPrefix(path: string, length: number): string {
  const buffer = Buffer.alloc(length);
  const fd = openSync(path, 'r');
  try {
    readSync(fd, buffer, 0, length, 0);
    return buffer.toString('latin1');
  } finally {
    closeSync(fd);
  }
}

function orNull<T>(attempt: () => T): T | null {
  try {
    return attempt();
  } catch {
    return null;
  }
}
