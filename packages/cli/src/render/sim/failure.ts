// Formats a failed simulation: the failure, the faults and events that led to it, and the commands
// that reproduce it.
//
// A schedule is one simulated run with its faults. `reply.failing` is the first that failed, and
// `reply.shrunk` is the smallest one found that fails in the same way.
import type { PropertyResult } from '@lisping/sim/check';
import { plural, type ErrorReport } from '@lisping/core';
import { describeKnobs } from '@lisping/sim';
import { replayCommand, replayOf, type ShrunkReply, type SimReply } from '@lisping/sim/engine';
import type { FailingInput } from '../diagnostics/counterexample.ts';
import { describeRecord } from '../diagnostics/error.ts';
import { formatFailure, type Failure } from '../diagnostics/failure.ts';
import { commandRow, row, wrap } from '../terminal/layout.ts';
import { formatDuration } from '../terminal/numbers.ts';
import type { Output } from '../terminal/output.ts';
import type { Invocation } from './invocation.ts';

type Timeline = NonNullable<SimReply['failing']>['timeline'];

const TIME_WIDTH = 11;
const MAX_TIMELINE_LINES = 60;

const VERDICTS: Partial<Record<SimReply['verdict'], Failure['verdict']>> = {
  inconclusive: 'INCONCLUSIVE',
  'no-convergence': 'NO CONVERGENCE',
};

/** The schedule that led to a failure. */
interface FailingSchedule {
  readonly rows: readonly (readonly [label: string, value: string | readonly string[]])[];
  readonly timeline: Timeline;
}

/** Describes a failure for the terminal and for the HTML report. */
export function simFailure(
  reply: SimReply,
  error: ErrorReport | null,
): Failure & { readonly schedule: FailingSchedule | undefined } {
  return {
    code: '',
    message: 'The simulation did not pass',
    ...error,
    ...minimizedError(reply, error),
    verdict: VERDICTS[reply.verdict] ?? 'FAILED',
    input: inputOf(reply),
    group: failedProperty(reply)?.counterexample?.group,
    outputs: failedProperty(reply)?.counterexample?.outputs,
    ...differingLines(error),
    schedule: reply.divergence === undefined ? scheduleOf(reply, error) : undefined,
    stack: reply.stack,
  };
}

/** States the failure, without the commands that reproduce it. */
export function formatSimFailure(
  reply: SimReply,
  error: ErrorReport | null,
  output: Output,
): string {
  const { schedule, ...failure } = simFailure(reply, error);
  const { rows = [], timeline = [] } = schedule ?? {};
  const details = [
    (reply.divergence ?? []).map((line) => `  ${wrap(line, 10, output.width)}`),
    rows.map(([label, value]) => row(label, value, output)),
    timelineLines(timeline, output),
  ];
  return formatFailure({ ...failure, details }, output);
}

/**
 * Returns the failure and the commands that reproduce it. A long replay id must already be replaced
 * by a file's path.
 */
export function failureLines(
  reply: SimReply,
  error: ErrorReport | null,
  invocation: Invocation,
  output: Output,
): string[] {
  const replay = replayCommand(reply.shrunk?.replay ?? reply.replay, invocation);
  return [
    formatSimFailure(reply, error, output),
    '',
    ...reproduceCommands(reply, replay, invocation).map((command) =>
      commandRow(...command, output),
    ),
  ];
}

/**
 * Returns the labeled commands that reproduce a failure. `replay` repeats the failing schedule. A
 * failed property, such as a dependence on the order of values, needs no schedule, and gets a
 * `lisping check` command instead.
 */
export function reproduceCommands(
  reply: SimReply,
  replay: string,
  { subject, rerunCommand, checkCommand }: Invocation,
): [label: string, command: string][] {
  const check = failedProperty(reply) && checkCommand;
  const commands: [string, string][] = [check ? ['Check', check] : ['Replay', replay]];
  if (replayOf(subject)?.asTest === undefined) {
    commands.push(['Save test', `${check ?? replay} --as-test ${testName(reply)}.test.ts`]);
  }
  // The file with the ID stays on this machine, so a CI log also needs the command itself.
  if (subject.kind !== 'replay') commands.push(['Rerun', rerunCommand]);
  return commands;
}

/**
 * Returns the message and the key of the minimized failure, if it is on another key or record than
 * the original.
 */
function minimizedError({ shrunk }: SimReply, error: ErrorReport | null): Partial<Failure> {
  if (shrunk === null || shrunk.input === null || shrunk.error === null) return {};
  const { code, message, record } = shrunk.error;
  if (error === null || code !== error.code || record === undefined) return {};
  // Only the original record has its position in the user's file.
  if (record.text === error.record?.text) return {};
  const isKey = describeRecord(record)[0] === 'key';
  return { message, record: isKey ? record : undefined };
}

/** Moves the two lines that the output checker quotes from its message into columns. */
function differingLines(error: ErrorReport | null): Partial<Failure> {
  const match = /^(.*?): part (\d+) differs: line (\d+) is "(.*)", expected "(.*)"$/s.exec(
    error?.message ?? '',
  );
  if (error?.code !== 'LISPING_E_OUTPUT_DIFFERS' || match === null) return {};
  const [, title, part, line, found = '', expected = ''] = match;
  return {
    message: `${title} at line ${line} of part ${part}`,
    outputs: [
      { label: 'sequential run', lines: [expected] },
      { label: 'simulated cluster', lines: [found] },
    ],
  };
}

export function failedProperty({ properties }: SimReply): PropertyResult | undefined {
  return properties.find(({ status }) => status === 'failed');
}

function inputOf(reply: SimReply): FailingInput | undefined {
  const { shrunk } = reply;
  const { records: found, omitted = 0 } = failedProperty(reply)?.counterexample ?? {};
  if (found !== undefined) return { records: found, count: found.length + omitted };
  if (shrunk === null || shrunk.input === null) return undefined;
  const { shown, lines, linesBefore } = shrunk.input;
  const records = shown.map(({ path, text }) => ({ file: path, text }));
  return { records, count: lines, before: linesBefore };
}

/** Describes the schedule, unless the job fails by itself, whatever the cluster does. */
function scheduleOf(reply: SimReply, error: ErrorReport | null): FailingSchedule | undefined {
  const { failing, shrunk } = reply;
  if (failing === undefined) return undefined;
  const faults = shrunk?.faults ?? failing.faults.length;
  const isClusterFailure =
    reply.verdict === 'no-convergence' || error?.code === 'LISPING_E_INVARIANT';
  // A knob is a setting of the simulated cluster. One such as a permanent partition can cause
  // retries without any fault.
  const needsKnobs = shrunk !== null && describeKnobs(shrunk.knobs).length > 0;
  if (faults === 0 && !needsKnobs && !isClusterFailure) return undefined;

  const rows: FailingSchedule['rows'][number][] = [
    ['Schedule', `${failing.schedule + 1} (seed ${failing.seed})`],
  ];
  if (failing.scenarios.length > 0) rows.push(['Scenario', failing.scenarios]);
  if (shrunk === null) {
    rows.push(['Setup', [plural(faults, 'fault'), ...describeKnobs(failing.knobs)]]);
  } else {
    const { replicas, maps, reduces, knobs } = shrunk;
    const setup = [plural(replicas, 'replica'), plural(maps, 'map'), plural(reduces, 'reduce')];
    rows.push(
      ['Minimized', describeReduction(shrunk)],
      ['Setup', [...setup, ...describeKnobs(knobs)]],
    );
  }
  return { rows, timeline: withoutMessage((shrunk ?? failing).timeline, error?.message ?? '') };
}

/** The headline states the failure, so the timeline only marks when it happened. */
function withoutMessage(timeline: Timeline, message: string): Timeline {
  return timeline.map((line) => {
    if (line.title !== undefined && message.startsWith(line.title))
      return { ...line, text: 'detects the violation' };
    return message === '' ? line : { ...line, text: line.text.replace(`: ${message}`, '') };
  });
}

function testName({ shrunk, checks, error, divergence }: SimReply): string {
  if (divergence !== undefined) return 'deterministic';
  return (
    shrunk?.check?.name ??
    checks.find((check) => !check.ok)?.name ??
    error?.code.replace('LISPING_E_', '').toLowerCase().replaceAll('_', '-') ??
    'regression'
  );
}

function describeReduction(shrunk: ShrunkReply): string {
  const size = ({ events, faults }: ShrunkReply['from']): string =>
    `${plural(events, 'event')} and ${plural(faults, 'fault')}`;
  const reduction = `from ${size(shrunk.from)} to ${size(shrunk)}`;
  return shrunk.minimal && shrunk.faults > 0
    ? `${reduction}. ${describeMinimality(shrunk)}.`
    : reduction;
}

function describeMinimality({ faults, without }: ShrunkReply): string {
  const removal = faults === 1 ? 'Removing the fault' : 'Removing any one fault';
  const otherFailures = [...new Set(without)].filter((result) => result !== 'passed');
  return otherFailures.length === 0
    ? `${removal} makes the schedule pass`
    : `${removal} avoids this failure, but can cause another: ${otherFailures.join(', ')}`;
}

/** Formats the end of the timeline. The earlier events are available with --trace. */
function timelineLines(timeline: Timeline, { style, width }: Output): string[] {
  const tail = timeline.slice(-MAX_TIMELINE_LINES);
  const nodeWidth = Math.max(0, ...tail.map(({ node }) => node.length));
  const lines = tail.map(({ at, node, text, isViolation }) => {
    const time = style('dim', formatDuration(at / 1000).padStart(TIME_WIDTH));
    const event = wrap(text, TIME_WIDTH + nodeWidth + 4, width);
    return `${time}  ${style('cyan', node.padEnd(nodeWidth))}  ${isViolation ? style('red', event) : event}`;
  });
  if (tail.length < timeline.length) lines.unshift(style('dim', '…'.padStart(TIME_WIDTH)));
  return lines;
}
