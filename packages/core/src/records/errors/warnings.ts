// The type of a warning, and the lookups in the table of warnings.
import type { PassRef } from './lisping-error.ts';
import { VARIANTS, WARNINGS, type WarningCode } from './warning-codes.ts';

export { WARNINGS, type WarningCode };

/**
 * What a warning does to a run. A `note` leaves the output right. A `doubt` says that the output
 * may be wrong, and fails the run with `strict`. A `stop` fails the run before anything is
 * committed. The option `allow` accepts a doubt or a stop.
 */
export type WarningSeverity = 'note' | 'doubt' | 'stop';

/** A problem that tasks count separately. It has at most 40 characters, to fit a Hadoop counter. */
export type WarningKind = WarningCode | keyof typeof VARIANTS;

function isVariant(name: string): name is keyof typeof VARIANTS {
  return Object.hasOwn(VARIANTS, name);
}

export function isWarningKind(name: string): name is WarningKind {
  return Object.hasOwn(WARNINGS, name) || isVariant(name);
}

/** The warnings about what one line computes, which a `lisping-allow` comment can excuse. */
export const LINE_WARNINGS: readonly WarningCode[] = [
  'LISPING_W_DECIMAL_EQUALITY',
  'LISPING_W_MISSING_COLUMN',
  'LISPING_W_NULL_AS_ZERO',
  'LISPING_W_OPERAND_TYPES',
  'LISPING_W_TIME_SPELLING',
];

/** The other kinds of LISPING_W_MISSING_COLUMN are about the data. */
const LINE_VARIANTS = /\.(fallback|row|typo)$/;

/** Returns a warning that occurred once. Without a hint, the kind's default applies. */
export function createWarning(kind: WarningKind, message: string, hint?: string): Warning {
  const { code, severity, hint: usualHint, isCertain } = warningEntry(kind);
  const isOfLine =
    code === 'LISPING_W_MISSING_COLUMN' ? LINE_VARIANTS.test(kind) : LINE_WARNINGS.includes(code);
  const excuse = isOfLine
    ? ` If the line is right, write \`// lisping-allow ${code}\` on a line of its own above it, which excuses only that line.`
    : '';
  return {
    code,
    ...(isVariant(kind) && { variant: kind.slice(code.length + 1) }),
    severity,
    message,
    hint: (hint ?? usualHint) + excuse,
    count: 1,
    ...(isCertain && { isCertain }),
  };
}

/** The name of the variant that a code with variants has itself. */
const DEFAULT_VARIANT = 'default';

/** Returns the name with which `allow` accepts a warning, and no other variant of its code. */
export function nameVariant({ code, variant }: Pick<Warning, 'code' | 'variant'>): string {
  const hasVariants = Object.values(VARIANTS).some((each) => each.code === code);
  return hasVariants ? `${code}.${variant ?? DEFAULT_VARIANT}` : code;
}

/** Returns the names that `allow` knows: all codes and all variants. */
export function listAllowable(): string[] {
  const defaults = Object.values(VARIANTS).map(({ code }) => `${code}.${DEFAULT_VARIANT}`);
  return [...new Set([...Object.keys(WARNINGS), ...Object.keys(VARIANTS), ...defaults])];
}

interface WarningEntry extends Pick<Warning, 'code' | 'severity' | 'hint' | 'isCertain'> {
  readonly summary: string;
}

/** Returns the entry of a kind in the table of warnings. */
export function warningEntry(kind: WarningKind): WarningEntry {
  return isVariant(kind) ? VARIANTS[kind] : { code: kind, ...WARNINGS[kind] };
}

/**
 * Returns whether a warning is about the job's code or host, so that each task and pass would
 * repeat it.
 */
export function isAboutWholeRun(code: WarningCode): boolean {
  return (
    code === 'LISPING_W_DECORATOR_METADATA' ||
    code === 'LISPING_W_ENVIRONMENT' ||
    code === 'LISPING_W_LOCALE' ||
    code === 'LISPING_W_UNBUNDLED' ||
    code === 'LISPING_W_ZONE_RULES' ||
    isAboutNodeBuild(code)
  );
}

/**
 * Returns whether a warning says that the tasks' Node can compute other results than the client's.
 */
export function isAboutNodeBuild(code: WarningCode): boolean {
  return code === 'LISPING_W_ARCHITECTURE' || code === 'LISPING_W_NODE_VERSION';
}

/** Returns whether a warning reports a property that `check` has tested. */
export function isAboutProperty(code: WarningCode): boolean {
  return (
    code === 'LISPING_W_PROPERTY' ||
    code === 'LISPING_W_INTERMEDIATE_ORDER' ||
    code === 'LISPING_W_GROUP_MEMORY'
  );
}

/** A problem that may make the output wrong, or the run much slower. */
export interface Warning {
  /** Stable across versions, so programs should match on it instead of on `message`. */
  readonly code: WarningCode;
  /** Tells apart the problems that share a code. `allow` accepts one as `CODE.VARIANT`. */
  readonly variant?: string | undefined;
  /** Whether the warning fails a run. The result of a run has a `stop` only if it was allowed. */
  readonly severity: WarningSeverity;
  /** Describes the first occurrence, with its location. */
  readonly message: string;
  /** How to avoid it. */
  readonly hint: string;
  /** The number of occurrences. */
  readonly count: number;
  /**
   * Present if `message` is only a summary, because the description did not fit into Hadoop's
   * counters.
   */
  readonly isSummary?: true;
  /**
   * Present if the program itself is at fault, whatever its input. The warning then fails `check`,
   * `sim` and the matchers.
   */
  readonly isCertain?: true;
  /** The name of the input that it is about, with which `allow` accepts it as `CODE:INPUT`. */
  readonly input?: string | undefined;
  /** The pass in which it occurred, if the program has several. */
  readonly pass?: PassRef;
}

/** Describes one occurrence of a warning. Without a hint, the kind's default applies. */
export type DescribeWarning = () => Pick<Warning, 'message' | 'input'> & { readonly hint?: string };
