// Builds the header and the reply of a simulation, and writes its output directory.
import { gzipSync } from 'node:zlib';
import { propertyWarnings } from '@lisping/check';
import { jobWarnings, partName, reducesOf, rejectWarnings, sumCounters } from '@lisping/core';
import type { ErrorReport, LispingError } from '@lisping/core';
import { commitOutput, createPart, discardOutput, prepareOutput } from '@lisping/runtime';
import type { OutputPlan, Part } from '@lisping/runtime';
import type { SimulationResult } from '@lisping/sim';
import type { SimFaults } from './faults.ts';
import type { LoadedSimulation } from './load.ts';
import type { SimHeader, SimReply, SimRequest } from './messages.ts';
import { hasOutput, type PipelineResult } from './pipeline.ts';
import { encodeReplayId } from './replay/id.ts';
import { recordOf } from './replay/record-run.ts';
import { embedsInput, replayOf } from './subject.ts';

export function titleOf(
  request: SimRequest,
  { jobs, reduces, workload }: LoadedSimulation,
  faults: SimFaults,
): SimHeader {
  return {
    job: workload?.model.name ?? jobs.map((job) => job.name).join(' + '),
    seed: request.seed,
    replicas: request.replicas,
    failRate: request.failRate,
    faults: titleFaults(faults),
    passes: jobs.map((job) => ({
      job: job.name,
      reduces: reducesOf(job, reduces ?? undefined, jobs.length > 1),
    })),
  };
}

function titleFaults(faults: SimFaults): SimHeader['faults'] {
  if (faults === 'swarm' || faults === null) return faults;
  return 'drawn' in faults ? faults.drawn.length : faults.length;
}

export function replyOf(
  request: SimRequest,
  loaded: LoadedSimulation,
  faults: SimFaults,
  { results, total, model, properties, sample }: PipelineResult,
): Omit<SimReply, 'simulationMilliseconds'> {
  const { output, error, resolved: _, ...figures } = total;
  const named = error === undefined ? null : located(error, loaded);
  const last = results.at(-1);
  const isComplete = total.verdict === 'passed' && last !== undefined && hasOutput(last);
  const plan = isComplete ? request.plan : undefined;
  const totals = loaded.reportReads(sumCounters(results.map(({ counters }) => counters)), (read) =>
    loaded.locator?.find(read),
  );
  // Only a complete run shows that a parameter or side file is unused.
  const { warnings } = jobWarnings(totals, {
    parameters: isComplete ? request.parameters : {},
    files: isComplete ? request.files : {},
    isEmpty: isComplete && model === null && output.records === 0,
  });
  warnings.unshift(...(loaded.warnings ?? []));
  warnings.push(...propertyWarnings(properties));
  if (request.strict && total.verdict === 'passed') rejectWarnings(warnings);
  const parts = plan === undefined ? [] : writeParts(plan, total, request.compress);
  return {
    ...figures,
    title: titleOf(request, loaded, faults),
    passes: results.map(({ tasks, schedules }) => ({
      maps: tasks.map.total / Math.max(1, schedules),
      schedules,
    })),
    output: { records: output.records, sha256: output.sha256 },
    parts,
    written: [plan?.displayPath, request.trace, replayOf(request.subject)?.asTest].filter(
      (path) => path !== undefined,
    ),
    error: named === null ? null : reportOf(named, request),
    stack: named?.stack ?? '',
    shrunk: null,
    model,
    replay: encodeReplayId(recordOf(request, loaded, faults, results)),
    properties,
    sample,
    warnings,
    isSplittable: loaded.inputs.length > 0 && (loaded.jobs[0]?.input?.splittable ?? true),
  };
}

/** Labels the record of an error in a shrunk input, whose offsets do not match the file. */
function reportOf(error: LispingError, { inputs, subject }: SimRequest): ErrorReport {
  const report = error.toJSON();
  if (inputs.length > 0 || !embedsInput(subject) || report.record === undefined) return report;
  const input = `${report.record.input} (minimized)`;
  return { ...report, record: { ...report.record, input } };
}

function writeParts(
  plan: OutputPlan,
  { output }: SimulationResult,
  compress: SimRequest['compress'],
): Part[] {
  try {
    prepareOutput(plan);
    const parts = output.parts.map(({ bytes, records }, index) => {
      const part = createPart(plan, partName(index) + (compress === undefined ? '' : '.gz'));
      part.write(compress === undefined ? bytes : gzipSync(bytes));
      return part.finish(records);
    });
    createPart(plan, '_SUCCESS').finish(0);
    commitOutput(plan);
    return parts;
  } catch (error) {
    discardOutput(plan);
    throw error;
  }
}

export function located(error: LispingError, { locator }: LoadedSimulation): LispingError {
  return error.with({ where: locator?.find(error) });
}
