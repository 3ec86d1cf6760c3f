// Implements `lisping sim --exhaustive`, which tries every placement of up to two faults.
import { plural } from '@lisping/core';
import { variantOptions } from '@lisping/sim';
import { protocolFingerprint, searchExhaustively } from '@lisping/testing';
import type { ExhaustiveResult, ReplayRecord } from '@lisping/testing';
import type { CommandIO } from '../../lifecycle.ts';
import { elapsedMilliseconds, interrupted, success, type Outcome } from '../../outcome.ts';
import {
  exhaustiveTotals,
  formatExhaustiveHeader,
  formatExhaustiveSummary,
} from '../../render/sim/exhaustive.ts';
import { requestFromRecord } from './request.ts';
import { runSimulation } from './run-simulation.ts';

export async function runExhaustive(
  maxFaults: number,
  maxThreads: number,
  io: CommandIO,
): Promise<Outcome> {
  if (!io.json) io.stdout.write(formatExhaustiveHeader(maxFaults, io.stdout));
  const result = await search(maxFaults, maxThreads, io);
  const { variants, failing } = result;
  const wallMilliseconds = elapsedMilliseconds();
  const text = formatExhaustiveSummary(result, maxFaults, wallMilliseconds, io.stdout);
  const json = {
    exhaustive: true,
    verdict: failing === null ? 'passed' : 'failed',
    maxFaults,
    ...exhaustiveTotals(result),
    wallMilliseconds,
    variants,
  };
  if (failing === null) return success(json, text);

  // Run the failing schedule as an ordinary simulation, to minimize it and get a replay ID.
  io.progress.clear();
  if (!io.json) io.stdout.write(text);
  const replay = { record: toReplayRecord(failing), anyway: true, env: {}, files: {} };
  const request = { ...requestFromRecord(replay), shrink: true };
  const outcome = await runSimulation(request, 'lisping sim --exhaustive', io);
  return { ...outcome, json: { ...json, failing, simulation: outcome.json } };
}

function search(maxFaults: number, maxThreads: number, io: CommandIO): Promise<ExhaustiveResult> {
  // Only the search for two faults is large enough to need several threads.
  const threads = maxFaults < 2 ? 1 : maxThreads;
  let schedulesRun = 0;
  const workers = searchExhaustively(maxFaults, threads, (event) => {
    schedulesRun = event.schedules;
    io.progress.update(
      event.branches.total === 0
        ? { label: 'First fault: variants', ...event.jobs }
        : { label: `Second fault (${event.variant}): branches`, ...event.branches },
    );
  });
  io.onInterrupt(async () => {
    await workers.stop();
    return interrupted(`after ${plural(schedulesRun, 'schedule')} without a violation`);
  });
  return workers.result;
}

function toReplayRecord({
  variant,
  faults,
}: NonNullable<ExhaustiveResult['failing']>): ReplayRecord {
  const { replicas, seed, knobs } = variantOptions(variant);
  return {
    fingerprint: protocolFingerprint(),
    job: null,
    inputs: [],
    replicas,
    reduces: null,
    splitBytes: null,
    parameters: {},
    memo: false,
    variant,
    seed,
    generator: { kind: 'list', faults, knobs },
    traceHash: '',
  };
}
