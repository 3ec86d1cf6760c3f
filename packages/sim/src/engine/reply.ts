// Builds the header and the reply of a simulation.
import { createHash } from 'node:crypto';
import { locatePass } from '@lisping/sim/check';
import { passAt, type ErrorReport, type LispingError } from '@lisping/core';
import { hintForMixedInput, reducesOf } from '@lisping/runtime/driver';
import type { SimulationResult } from '@lisping/sim';
import { describeFailureGroups } from './failure-groups.ts';
import type { SimFaults } from './faults.ts';
import { measureJobTime } from './job-time.ts';
import type { EvaluatedProgram, PreparedSimulation } from './prepare.ts';
import type { SimHeader, SimReply, SimRequest } from './messages.ts';
import type { PassesResult } from './engine.ts';
import { inconclusiveError, isCertain, needsWholeInput } from './partial-input.ts';
import { encodeReplayId } from './replay/id.ts';
import { recordOf } from './replay/record-run.ts';
import { embedsInput, replayOf } from './subject.ts';
import { sumResults } from './totals.ts';

export function titleOf(
  request: SimRequest,
  { compiled, program, settings }: PreparedSimulation,
  faults: SimFaults,
): SimHeader {
  return {
    job: program.facts.name,
    kind: program.kind,
    seed: request.seed,
    replicas: request.replicas,
    failRate: request.failRate,
    latency: request.latency,
    faults: titleFaults(faults),
    passes: reducesOf(program.passes, settings.reduces).map((count, pass) => ({
      job: passAt(compiled, pass).name,
      reduces: count,
    })),
  };
}

function titleFaults(source: SimFaults): SimHeader['faults'] {
  switch (source.kind) {
    case 'swarm':
      return 'swarm';
    case 'fail-rate':
      return null;
    case 'list':
      return source.faults.length;
    case 'drawn':
      return source.passes.reduce((sum, { faults }) => sum + faults.length, 0);
  }
}

/** Returns the reply about the schedules. It has no properties yet. */
export function replyOf(
  request: SimRequest,
  prepared: PreparedSimulation,
  faults: SimFaults,
  run: PassesResult,
): Omit<SimReply, 'simulationMilliseconds'> {
  const { passes, last, summary, outputs } = run;
  const {
    output,
    error,
    resolved: _,
    jobTimes: _ofLastPass,
    failureGroups: _withoutIds,
    ...figures
  } = sumResults(run);
  const outputAt = (step: number): SimulationResult['output'] =>
    passes[step]?.result.output ?? output;
  const hinted = error?.replacing({ hint: hintForMixedInput(error, prepared.mixed) });
  const named = hinted === undefined ? null : located(hinted, prepared);
  const report = named && reportOf(named, request);
  const isPartial = prepared.share < 1;
  const isInconclusive =
    isPartial &&
    figures.verdict === 'failed' &&
    report !== null &&
    !isCertain(report, last.plan, last.options.job);
  return {
    ...figures,
    verdict: isInconclusive ? 'inconclusive' : figures.verdict,
    title: titleOf(request, prepared, faults),
    jobTime: measureJobTime(passes.map(({ result }) => result)),
    counters: summary.counters,
    operators: figures.verdict === 'passed' ? summary.operators : [],
    passes: passes.map(({ plan }, step) => ({
      ...summary.passes[step]!,
      maps: plan.splits.length,
      reduces: plan.reduces,
    })),
    output: summarize(outputs?.map(({ step }) => outputAt(step)) ?? [output]),
    ...(prepared.isBuiltIn === true && { commonWords: commonWordsIn(output) }),
    outputs: (request.reportedOutput === 'parts' ? outputs : null)?.map((each) => ({
      ...each,
      parts: outputAt(each.step).parts,
    })),
    written: [request.trace, replayOf(request.subject)?.asTest].filter(
      (path) => path !== undefined,
    ),
    error: isInconclusive ? inconclusiveError(report).toJSON() : report,
    ...(figures.verdict === 'failed' && {
      failedPassAt: locatePass(passAt(prepared.compiled, last.plan.index), (site) =>
        prepared.locator?.find(site),
      ),
    }),
    stack: named?.stack ?? '',
    shrunk: null,
    ...(figures.verdict === 'passed' && { expectedFailures: run.listExpectedFailures() }),
    joinPasses: summary.joins.map(({ pass }) => pass),
    ...(request.keepGoing && { failures: describeFailureGroups(request, prepared, faults, run) }),
    replay: encodeReplayId(recordOf(request, prepared, faults, run)),
    properties: [],
    inputShare: prepared.share,
    warnings: summary.warnings.filter((warning) => !(isPartial && needsWholeInput(warning))),
    isSplittable:
      prepared.inputs.length > 0 && (passAt(prepared.compiled, 0).input?.splittable ?? true),
  };
}

const COMMON_WORDS = 5;

function commonWordsIn({ parts }: SimulationResult['output']): { word: string; count: number }[] {
  const text = Buffer.concat(parts.map(({ bytes }) => bytes)).toString();
  return Array.from(text.matchAll(/^(.+)\t(\d+)$/gm), ([, word = '', count]) => ({
    word,
    count: Number(count),
  }))
    .sort((a, b) => b.count - a.count)
    .slice(0, COMMON_WORDS);
}

function summarize(outputs: readonly SimulationResult['output'][]): SimReply['output'] {
  const records = outputs.reduce((sum, output) => sum + output.records, 0);
  if (outputs.length === 1) return { records, sha256: outputs[0]!.sha256 };
  const hash = createHash('sha256');
  for (const { bytes } of outputs.flatMap(({ parts }) => parts)) hash.update(bytes);
  return { records, sha256: hash.digest('hex') };
}

/** Labels the record of an error in a shrunk input, whose offsets do not match the file. */
function reportOf(error: LispingError, { inputs, subject }: SimRequest): ErrorReport {
  const report = error.toJSON();
  if (inputs.length > 0 || !embedsInput(subject) || report.record?.kind !== 'record') return report;
  const input = `${report.record.input} (minimized)`;
  return { ...report, record: { ...report.record, input } };
}

export function located(error: LispingError, { locator }: EvaluatedProgram): LispingError {
  return error.with({ where: locator?.find(error) });
}
