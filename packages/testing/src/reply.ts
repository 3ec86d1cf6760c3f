// Builds the header and the reply of a simulation.
import { createHash } from 'node:crypto';
import type { ErrorReport, LispingError } from '@lisping/core';
import { nameOf, reducesOf } from '@lisping/driver';
import type { SimulationResult } from '@lisping/sim';
import type { SimFaults } from './faults.ts';
import type { LoadedProgram, LoadedSimulation } from './load.ts';
import type { SimHeader, SimReply, SimRequest } from './messages.ts';
import type { PassesResult } from './engine.ts';
import { encodeReplayId } from './replay/id.ts';
import { recordOf } from './replay/record-run.ts';
import { embedsInput, replayOf } from './subject.ts';

export function titleOf(
  request: SimRequest,
  { jobs, program, reduces }: LoadedSimulation,
  faults: SimFaults,
): SimHeader {
  return {
    job: nameOf(program.passes),
    ...(program.passes.some(({ facts }) => facts.hasRows) && { hasRows: true }),
    seed: request.seed,
    replicas: request.replicas,
    failRate: request.failRate,
    faults: titleFaults(faults),
    passes: reducesOf(program.passes, reduces).map((count, pass) => ({
      job: jobs[pass]!.name,
      reduces: count,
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
  { results, total, properties, sample, summary, outputs, passOptions }: PassesResult,
): Omit<SimReply, 'simulationMilliseconds'> {
  const { output, error, resolved: _, ...figures } = total;
  const named = error === undefined ? null : located(error, loaded);
  return {
    ...figures,
    title: titleOf(request, loaded, faults),
    counters: summary.counters,
    passes: results.map(({ tasks, schedules }, pass) => ({
      ...summary.passes[pass]!,
      maps: tasks.map.total / Math.max(1, schedules),
      reduces: passOptions[pass]?.reduces ?? 0,
      schedules,
    })),
    output: summarize(outputs?.map(({ step }) => results[step]!.output) ?? [output]),
    outputs: (request.withOutput ? outputs : null)?.map((each) => ({
      ...each,
      parts: results[each.step]!.output.parts,
    })),
    written: [request.trace, replayOf(request.subject)?.asTest].filter(
      (path) => path !== undefined,
    ),
    error: named === null ? null : reportOf(named, request),
    stack: named?.stack ?? '',
    shrunk: null,
    replay: encodeReplayId(recordOf(request, loaded, faults, results)),
    properties,
    sample,
    warnings: summary.warnings,
    isSplittable: loaded.inputs.length > 0 && (loaded.jobs[0]?.input?.splittable ?? true),
  };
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
  if (inputs.length > 0 || !embedsInput(subject) || report.record === undefined) return report;
  const input = `${report.record.input} (minimized)`;
  return { ...report, record: { ...report.record, input } };
}

export function located(error: LispingError, { locator }: LoadedProgram): LispingError {
  return error.with({ where: locator?.find(error) });
}
