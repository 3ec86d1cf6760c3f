// Tells whether a debugger may pause this process. A pause at a breakpoint must not look like an
// endless loop.
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';

const KEY = 'lisping.isDebugging';

/**
 * Returns true if the inspector is open, as with `--inspect` or in the debug terminal of an editor.
 * Node does not say whether a client has connected to it.
 */
export function isDebugging(): boolean {
  if (getEnvironmentData(KEY) === true) return true;
  return (
    process.features.inspector && process.getBuiltinModule('node:inspector').url() !== undefined
  );
}

/** Call before starting a worker thread, which cannot see the inspector of its parent. */
export function shareDebuggingState(): void {
  if (isDebugging()) setEnvironmentData(KEY, true);
}
