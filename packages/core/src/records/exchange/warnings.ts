// Carries the warnings of a task to the driver, in the names of counters.
import {
  createWarning,
  isAboutWholeRun,
  isWarningKind,
  warningEntry,
  type Warning,
  type WarningKind,
} from '../errors/warnings.ts';
import type { Counters } from './names.ts';

/**
 * The prefix of a counter that carries a warning. The kind, a space, and the first occurrence as
 * JSON follow.
 */
const WARNING_PREFIX = 'lisping.warning.';
const WARNING_LENGTH_MAX = 1_000;

/** Returns the name of the counter that carries a warning. */
export function encodeWarning(
  kind: WarningKind,
  { message, hint }: { readonly message: string; readonly hint?: string | undefined },
): string {
  const texts = hint === undefined ? [message] : [message, hint];
  const sample = JSON.stringify(texts.map((text) => text.slice(0, WARNING_LENGTH_MAX)));
  return `${WARNING_PREFIX}${kind} ${sample}`;
}

/** Returns the kind of the warning that a counter carries, or null for another counter. */
export function warningKindOf(name: string): WarningKind | null {
  if (!name.startsWith(WARNING_PREFIX)) return null;
  const [kind = ''] = name.slice(WARNING_PREFIX.length).split(' ', 1);
  return isWarningKind(kind) ? kind : null;
}

/** Returns the warnings that counters carry. */
export function warningsIn(counters: Counters): Warning[] {
  return Object.entries(counters).flatMap(([name, total]): Warning[] => {
    const kind = warningKindOf(name);
    if (kind === null) return [];
    const { code, summary } = warningEntry(kind);
    const [message, hint] = parseSample(name.slice(WARNING_PREFIX.length + kind.length + 1));
    // Each task repeats a warning about the whole run, and the number of tasks means nothing to the
    // user.
    const count = isAboutWholeRun(code) ? 1 : total;
    const warning = { ...createWarning(kind, message ?? summary, hint), count };
    return [message === undefined ? { ...warning, isSummary: true } : warning];
  });
}

/**
 * Parses the message and hint in the name of a warning's counter. Returns an empty array if the
 * JSON is missing or malformed, as when it was dropped in transit or comes from a faulty peer.
 */
function parseSample(sample: string): string[] {
  try {
    return (JSON.parse(sample) as unknown[]).map(String);
  } catch {
    return [];
  }
}
