// Selects the faults and knobs of each pass, from a request's options or from its replay record.
import { BLOCK_BYTES_DEFAULT } from '@lisping/core';
import { reducesOf } from '@lisping/driver';
import {
  NO_KNOBS,
  parseFaults,
  splitsOf,
  swarmFaults,
  swarmKnobs,
  type Fault,
  type KnobGenerator,
  type Knobs,
  type SimulationOptions,
  type WorkloadSize,
} from '@lisping/sim';
import { readFaultsFile } from './files/faults.ts';
import type { LoadedSimulation } from './load.ts';
import type { SimRequest } from './messages.ts';
import { parseKnobs } from './replay/record.ts';
import { replayOf } from './subject.ts';

/** An explicit list, the swarm, generated faults for one pass or all, or `null` for the fail rate. */
export type SimFaults =
  readonly Fault[] | 'swarm' | { readonly pass?: number; readonly drawn: readonly Fault[] } | null;

export function faultsOf(request: SimRequest, loaded: LoadedSimulation): SimFaults {
  const generator = replayOf(request.subject)?.record.generator;
  if (generator?.kind === 'list') {
    const faults = parseFaults(generator.faults, request.replicas);
    return generator.drawnFor === undefined ? faults : { pass: generator.drawnFor, drawn: faults };
  }
  switch (request.faults.kind) {
    case 'rate':
      return null;
    case 'swarm':
      return 'swarm';
    case 'list': {
      const { faults, mayBeFatal } = request.faults;
      const parsed = parseFaults(faults, request.replicas);
      return mayBeFatal ? { drawn: parsed } : parsed;
    }
    case 'file':
      return parseFaults(readFaultsFile(request.faults.path), request.replicas, numberedIn(loaded));
  }
}

/** Returns the job and task numbers that a faults file may name. It applies to every pass and job. */
function numberedIn({
  jobs: [job, other],
  program,
  inputs,
  splitBytes,
  reduces,
}: LoadedSimulation): WorkloadSize {
  const most = (counts: number[]): number => counts.reduce((a, b) => Math.max(a, b), 0);
  return {
    jobs: 1,
    // The input of later passes does not exist yet, so their map count is unknown.
    maps:
      other === undefined && job!.mappers === undefined
        ? splitsOf(job!, inputs, splitBytes ?? inputs[0]?.blockSize ?? BLOCK_BYTES_DEFAULT).length
        : Infinity,
    reduces: most(reducesOf(program.passes, reduces)),
  };
}

export function faultsOfPass(faults: SimFaults, pass: number): SimulationOptions['faults'] {
  if (faults === 'swarm') return swarmFaults;
  if (faults === null || !('drawn' in faults)) return faults;
  return () => (pass === (faults.pass ?? pass) ? faults.drawn : []);
}

/** Returns the knobs of a pass. They come from the same source as its faults. */
export function knobsOfPass(
  { subject, knobs }: SimRequest,
  faults: SimFaults,
  pass: number,
): Knobs | KnobGenerator {
  if (faults === 'swarm') return swarmKnobs;
  if (knobs !== undefined) return parseKnobs(knobs);
  const generator = replayOf(subject)?.record.generator;
  if (generator?.kind !== 'list' || (generator.drawnFor ?? pass) !== pass) return NO_KNOBS;
  return generator.knobs ?? NO_KNOBS;
}

/** Returns the fault-free makespans that a replay has recorded, one per pass. */
export function makespansOf({ subject }: SimRequest): readonly number[] {
  const generator = replayOf(subject)?.record.generator;
  return generator?.kind === 'fail-rate' ? generator.makespans : [];
}
