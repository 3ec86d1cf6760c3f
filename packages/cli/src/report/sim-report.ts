// Builds the HTML report of `lisping sim` and `lisping replay`.
import { describePass, type PassRef } from '@lisping/core';
import { DEFAULT_TIMING } from '@lisping/core/protocol';
import {
  renderReport,
  type LabeledText,
  type Report,
  type ReportedProblem,
} from '@lisping/sim/report';
import { describeFault } from '@lisping/sim';
import { programOf, type Recording, type SimReply } from '@lisping/sim/engine';
import { simError } from '../api/simulate/result.ts';
import { otherWarnings, propertyFailure } from '../render/diagnostics/failure.ts';
import { statusOf } from '../render/sim/checks.ts';
import { failedProperty, reproduceCommands, simFailure } from '../render/sim/failure.ts';
import type { Invocation } from '../render/sim/invocation.ts';
import { lispingVersion } from '../version.ts';
import { simHeadline } from './headline.ts';
import { hideSecrets } from './hide-secrets.ts';
import { passGraph } from './pass-graph.ts';
import { reportedProblem, reportedWarning } from './problem.ts';

/** Returns the HTML. */
export function simulationReport(
  reply: SimReply,
  { replayCommands, facts, runs, scheduleTimes, outlines, steps, inputs }: Recording,
  invocation: Invocation,
): string {
  const { title, verdict, checks, properties, warnings } = reply;
  const commands = reproduceCommands(reply, replayCommands.minimal, invocation);
  // The report shows one schedule (simulated run). The original command identifies it only if there
  // was just one.
  const hasPassed = verdict === 'passed' || failedProperty(reply) !== undefined;
  const isOnlySchedule = hasPassed && invocation.schedules === 1;
  const report: Report = {
    version: lispingVersion(),
    job: title.job,
    verdict,
    command: isOnlySchedule ? invocation.rerunCommand : replayCommands.original,
    facts,
    failure:
      verdict === 'passed' ? null : { ...reportedFailure(reply, invocation, inputs), commands },
    headline: verdict === 'passed' ? simHeadline(reply, runs) : undefined,
    scheduleTimes,
    lost: { maps: reply.tasks.map.lost, reduces: reply.tasks.reduce.lost },
    warnings: [
      ...properties
        .filter(({ status }) => status === 'warning')
        .map((property) => propertyFailure(property, reply.passes.length > 1))
        .map((warning) => reportedProblem(warning, inputs)),
      ...otherWarnings(warnings).map(reportedWarning),
    ],
    checks: checks.map((check) => ({
      status: statusOf(check),
      title: check.title,
      detail: check.detail ?? '',
    })),
    graph: passGraph(outlines, steps, failedPass(reply)?.index),
    runs: runs.map((run) => ({ ...run, lease: run.lease ?? DEFAULT_TIMING.leaseDuration })),
  };
  return renderReport(hideSecrets(report, invocation.settings.env));
}

/**
 * Returns the pass to mark as failed: that of a failed property, or else the last that ran.
 * Nondeterminism is detected after all passes have run, so it marks none.
 */
function failedPass(reply: SimReply): PassRef | undefined {
  const { verdict, divergence, passes } = reply;
  if (verdict === 'passed' || divergence !== undefined) return undefined;
  const property = failedProperty(reply);
  return passes.findLast(({ index }) => index === (property?.pass ?? index));
}

function reportedFailure(
  reply: SimReply,
  { subject }: Invocation,
  inputs: Recording['inputs'],
): ReportedProblem {
  const { title, shrunk, failing, divergence } = reply;
  const { schedule, ...failure } = simFailure(reply, simError(reply));
  const problem = reportedProblem(failure, inputs);
  const facts: LabeledText[] = [];
  const program = programOf(subject);
  if (failure.where === undefined && program.kind === 'job') facts.push(['Job', program.path]);
  const pass = failedPass(reply);
  if (title.passes.length > 1 && pass !== undefined)
    facts.push(['Pass', describePass(pass, title.passes.length)]);
  return {
    ...problem,
    facts: [...facts, ...(problem.facts ?? [])],
    divergence,
    schedule: schedule && {
      facts: schedule.rows.map(([label, items]) => [label, [items].flat().join(', ')]),
      faults: (shrunk?.schedule ?? failing?.faults ?? []).map((fault) => describeFault(fault)),
      timeline: schedule.timeline,
    },
  };
}
