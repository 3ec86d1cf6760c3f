// Selects the faults and knobs of each pass, from a request's options or from its replay record.
//
// Knobs are overrides of the simulated cluster's settings. A replay record is the decoded content
// of a replay id.
import { BLOCK_BYTES_DEFAULT } from '@lisping/core';
import { reducesOf } from '@lisping/runtime/driver';
import {
  createSwarm,
  NO_KNOBS,
  parseFaults,
  splitsOf,
  type Fault,
  type Knobs,
  type SimulationOptions,
  type WorkloadSize,
} from '@lisping/sim';
import { readFaultsFile } from './files/faults.ts';
import type { PreparedSimulation } from './prepare.ts';
import type { SimRequest } from './messages.ts';
import { parseKnobs, type FaultList, type ReplayRecord } from './replay/record.ts';
import { replayOf } from './subject.ts';

interface ParsedList {
  readonly faults: readonly Fault[];
  readonly knobs: Knobs;
}

/**
 * Where the faults come from: the random generator (`swarm`), replica crashes at a rate, one fixed
 * list, or the lists that an earlier run has `drawn` for each pass.
 */
export type SimFaults =
  | { readonly kind: 'swarm'; readonly seed: string }
  /** `makespans` has the fault-free duration of each pass. It is empty except in a replay. */
  | {
      readonly kind: 'fail-rate';
      readonly rate: number;
      readonly makespans: readonly number[];
      readonly knobs: Knobs;
    }
  /**
   * The same in every pass. With `mayBeFatal`, a failure of the job that they explain is no
   * violation.
   */
  | ({ readonly kind: 'list'; readonly mayBeFatal: boolean } & ParsedList)
  | { readonly kind: 'drawn'; readonly passes: readonly ParsedList[] };

export const NO_FAULTS: SimFaults = { kind: 'fail-rate', rate: 0, makespans: [], knobs: NO_KNOBS };

export function faultsOf(request: SimRequest, prepared: PreparedSimulation): SimFaults {
  const { faults, failRate, replicas, subject } = request;
  const recorded = replayOf(subject)?.record.generator;
  if (recorded !== undefined) return recordedFaults(recorded, replicas);
  const knobs = request.knobs === undefined ? NO_KNOBS : parseKnobs(request.knobs);
  switch (faults.kind) {
    case 'rate':
      return { kind: 'fail-rate', rate: failRate, makespans: [], knobs };
    case 'swarm':
      return { kind: 'swarm', seed: request.seed };
    case 'list':
      return { ...faults, faults: parseFaults(faults.faults, replicas), knobs };
    case 'file': {
      const parsed = parseFaults(readFaultsFile(faults.path), replicas, numberedIn(prepared));
      return { kind: 'list', faults: parsed, knobs, mayBeFatal: false };
    }
  }
}

function recordedFaults(generator: ReplayRecord['generator'], replicas: number): SimFaults {
  const parse = ({ faults, knobs = NO_KNOBS }: FaultList): ParsedList => ({
    faults: parseFaults(faults, replicas),
    knobs,
  });
  switch (generator.kind) {
    case 'fail-rate':
      return { ...generator, knobs: NO_KNOBS };
    case 'list':
      return { kind: 'list', ...parse(generator), mayBeFatal: false };
    case 'drawn':
      return { kind: 'drawn', passes: generator.passes.map(parse) };
  }
}

/**
 * Returns the job and task numbers that a faults file may name. It applies to every pass and job.
 */
function numberedIn({
  compiled: {
    passes: [job, other],
  },
  program,
  inputs,
  settings: { splitBytes, reduces },
}: PreparedSimulation): WorkloadSize {
  // The driver has yet to size the passes of a dataset.
  if (job === undefined || job.independentOfSplits)
    return { jobs: 1, maps: Infinity, reduces: Infinity };
  return {
    jobs: 1,
    // The input of later passes does not exist yet, so their map count is unknown.
    maps:
      other === undefined && job.mappers === undefined
        ? splitsOf(job, inputs, splitBytes ?? inputs[0]?.blockSize ?? BLOCK_BYTES_DEFAULT).length
        : Infinity,
    reduces: Math.max(0, ...reducesOf(program.passes, reduces)),
  };
}

/** Returns the simulator's options for the pass that runs after `step` others. */
export function faultOptions(
  source: SimFaults,
  step: number,
): Pick<SimulationOptions, 'failRate' | 'faults' | 'knobs' | 'makespan'> {
  switch (source.kind) {
    case 'swarm':
      return { failRate: 0, ...createSwarm(source.seed) };
    case 'fail-rate': {
      const { rate, knobs, makespans } = source;
      const makespan = makespans[step];
      return { failRate: rate, faults: null, knobs, ...(makespan !== undefined && { makespan }) };
    }
    case 'list': {
      // The simulator excuses a job failure only if its faults came from a generator, so wrap the
      // list in a function.
      const { faults, knobs, mayBeFatal } = source;
      return { failRate: 0, faults: mayBeFatal ? () => faults : faults, knobs };
    }
    case 'drawn': {
      const { faults = [], knobs = NO_KNOBS } = source.passes[step] ?? {};
      return { failRate: 0, faults: () => faults, knobs };
    }
  }
}
