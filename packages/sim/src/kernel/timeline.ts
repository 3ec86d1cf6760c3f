/** The lines of a timeline: the readable account of a run that is printed with a failure. */
import type { Microseconds } from '@lisping/protocol';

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

/** The line that replaces `count` omitted lines. */
export function omittedLines(at: Microseconds, count: number): TimelineLine {
  return { at, node: '…', text: `${count} events omitted`, isViolation: false };
}
