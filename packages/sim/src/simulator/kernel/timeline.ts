/** The lines of a timeline: the readable account of a run that is printed with a failure. */
import type { Microseconds } from '@lisping/core/protocol';

/** One line, printed as `4.100s  network  ✂ primary ⇹ replica-7`. */
export interface TimelineLine {
  /** The virtual time in microseconds. */
  readonly at: Microseconds;
  /** The subject of the line: a node's name, or `network`. */
  readonly node: string;
  /** What happened. */
  readonly text: string;
  /** True for the line at which a check failed. */
  readonly isViolation: boolean;
  /** For a violation: the title of the check, with which `text` starts. */
  readonly title?: string;
}

/** The subject of a line that replaces others. */
const OMITTED = '…';

/** Returns true if the line replaces omitted lines. */
export function isOmission({ node }: TimelineLine): boolean {
  return node === OMITTED;
}

/** The line that replaces `count` omitted lines. */
export function omittedLines(at: Microseconds, count: number): TimelineLine {
  return { at, node: OMITTED, text: `${count} events omitted`, isViolation: false };
}
