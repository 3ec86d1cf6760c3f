/** The result of `simulateMachines`, and its plain-text report. */
import { formatCount, formatSeconds, plural } from '@lisping/core';
import type { Microseconds } from '@lisping/core/protocol';
import type { BaseFault, BaseFaultKind } from '../faults/fault.ts';
import { isOmission, type TimelineLine } from '../kernel/timeline.ts';

/** A failed schedule. It has been shrunk, unless the failure is nondeterminism. */
export interface MachineFailure {
  /**
   * The name of the failed check: one of yours, or `no machine throws`, `the run terminates`,
   * `every return has a call` or `the run is deterministic`.
   */
  readonly check: string;
  /** Describes the violation. */
  readonly detail: string;
  /** The index of the failed schedule, from 0. */
  readonly schedule: number;
  /**
   * Pass `seed` and `faults` back to reproduce the failure. After shrinking, every fault is needed.
   */
  readonly seed: string;
  /** The faults of the schedule. */
  readonly faults: readonly BaseFault[];
  /** The events that lead to the failure, in a few readable lines. */
  readonly timeline: readonly TimelineLine[];
  /**
   * Every event of the run, including those that `timeline` omits. It has no line for the
   * violation.
   */
  readonly fullTimeline: readonly TimelineLine[];
  /** The number of events until the failure. */
  readonly events: number;
  /** The size of the schedule before shrinking. */
  readonly original: { readonly events: number; readonly faults: number };
}

/** The result of {@link simulateMachines}. Counts are summed over all schedules that ran. */
export interface MachinesResult {
  /**
   * `no-convergence` means that an `eventually` check failed. `inconclusive` means that no schedule
   * reached one of the goals, or that the clients recorded calls but no response.
   */
  readonly verdict: 'passed' | 'failed' | 'no-convergence' | 'inconclusive';
  /** The number of schedules that ran. */
  readonly schedules: number;
  /** Counts each schedule once, even if it ran twice. */
  readonly events: number;
  /** The virtual time that passed. */
  readonly simulatedMicroseconds: Microseconds;
  /** The number of injected faults, by kind. */
  readonly faults: Readonly<Partial<Record<BaseFaultKind, number>>>;
  /** Faults that had no effect, for example because their node was already down. */
  readonly ineffectiveFaults: number;
  /** For each `sometimes` goal, the number of schedules that reached it. */
  readonly goals: Readonly<Record<string, number>>;
  /** The number of calls that the clients recorded, and how many of them got a response. */
  readonly history: { readonly calls: number; readonly responses: number };
  /** 16 hexadecimal digits. Two simulations with the same hash executed identically. */
  readonly traceHash: string;
  /** The first schedule that failed, or null if all passed. */
  readonly failure: MachineFailure | null;
  /** The verdict and the timeline of the failure, as plain text. */
  readonly report: string;
}

const MAX_LIST_WIDTH = 60;

/** Formats the report. `checks` lists the names of the user's checks. */
export function formatReport(
  result: Omit<MachinesResult, 'report'>,
  checks: readonly string[],
  twice: boolean,
): string {
  const { schedules, events, failure, simulatedMicroseconds, traceHash } = result;
  const { calls, responses } = result.history;
  const run = plural(schedules, 'schedule');
  const faultCounts = Object.entries(result.faults).map(
    ([kind, count]) => `${formatCount(count)} × ${kind}`,
  );
  if (result.ineffectiveFaults > 0)
    faultCounts.push(`${formatCount(result.ineffectiveFaults)} with no effect`);
  const lines = [
    `  ran       ${run}${twice ? ', twice each' : ''}`,
    `  events    ${formatCount(events)} in ${formatSeconds(simulatedMicroseconds, 3, 's')} of virtual time, trace ${traceHash}`,
    ...(calls === 0
      ? []
      : [`  history   ${plural(calls, 'call')}, ${plural(responses, 'response')}`]),
    ...wrapList('  faults    ', faultCounts.length === 0 ? ['none'] : faultCounts),
    '',
    ...(failure === null ? checks.map((name) => `  ✓ ${name}`) : [violationLine(failure)]),
    ...goalLines(result),
    '',
    ...verdictLines(result),
  ];
  return `${lines.join('\n')}\n`;
}

function goalLines({ goals, schedules }: Pick<MachinesResult, 'goals' | 'schedules'>): string[] {
  return Object.entries(goals).map(([name, count]) => {
    const mark = count === 0 ? '?' : '✓';
    return `  ${mark} sometimes ${name}: in ${formatCount(count)} of ${plural(schedules, 'schedule')}`;
  });
}

/**
 * Returns true if there are calls but no response. Such a history is linearizable whatever the
 * system does.
 */
export function lacksResponses({ calls, responses }: MachinesResult['history']): boolean {
  return calls > 0 && responses === 0;
}

function verdictLines({ verdict, failure, history }: Omit<MachinesResult, 'report'>): string[] {
  if (failure !== null) return failureLines(failure);
  if (verdict === 'passed') return ['  PASSED'];
  if (lacksResponses(history)) {
    return [
      '  INCONCLUSIVE  No check failed, but no call got a response.',
      '                Make sure that the system answers, and that the clients record each response with a "return" effect.',
    ];
  }
  return [
    '  INCONCLUSIVE  No check failed, but no schedule reached the goals that are marked "?".',
    '                Run more schedules, raise "duration", allow more faults, or give the clients more work.',
  ];
}

function violationLine({ check, detail }: MachineFailure): string {
  return `  ✗ Violated "${check}"${detail === '' ? '' : `: ${detail}`}`;
}

function failureLines(failure: MachineFailure): string[] {
  const { original, faults, events, schedule, seed, timeline } = failure;
  const width = timeline.reduce((max, { node }) => Math.max(max, node.length), 0);
  const lines = timeline.map(({ at, node, text, isViolation }) => {
    const time = formatSeconds(at, 3, 's').padStart(11);
    return `${time}  ${node.padEnd(width)}  ${text}${isViolation ? '  ← violation' : ''}`;
  });
  // Shrinking removes faults. The events may grow, because the violation can come later.
  const from = faults.length < original.faults ? ` (shrunk from ${original.faults})` : '';
  const size = `with ${plural(faults.length, 'fault')}${from}, after ${plural(events, 'event')}`;
  const hasOmissions = timeline.some(isOmission);
  return [
    `  FAILED    in schedule ${schedule}, ${size}`,
    ...lines,
    '',
    ...(hasOmissions
      ? ['  timeline  This is an excerpt. Every event is in result.failure.fullTimeline.']
      : []),
    `  replay    seed: ${JSON.stringify(seed)}, faults: ${faults.length === 0 ? '[]' : '['}`,
    ...faults.map((fault) => `    ${JSON.stringify(fault)},`),
    ...(faults.length === 0 ? [] : ['  ]']),
  ];
}

function wrapList(head: string, words: readonly string[]): string[] {
  const lines = [head];
  for (const [index, word] of words.entries()) {
    const last = lines.length - 1;
    const more = index === words.length - 1 ? word : `${word}, `;
    if ((lines[last] ?? '').length + more.length > MAX_LIST_WIDTH + head.length) {
      lines.push(`${' '.repeat(head.length)}${more}`);
    } else lines[last] += more;
  }
  return lines.map((line) => line.trimEnd());
}
