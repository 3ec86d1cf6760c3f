// Records a finished simulation for its replay id, and compares a replay with its record.
import { LispingError } from '@lisping/core';
import { identifyingChanges } from '@lisping/runtime/driver';
import { mayBeSecret } from '@lisping/runtime/host';
import { formatLatency, type SimulationResult } from '@lisping/sim';
import type { SimFaults } from '../faults.ts';
import { contentHash } from './content-hash.ts';
import type { SimInput } from '../read-input.ts';
import type { PreparedSimulation } from '../prepare.ts';
import type { SimRequest } from '../messages.ts';
import type { PassesResult } from '../engine.ts';
import { programOf, replayOf } from '../subject.ts';
import { combineHashes } from '../totals.ts';
import type { FaultList, ReplayRecord } from './record.ts';
import { withoutSecrets } from './variables.ts';

/** Builds the replay record of the reported schedule. */
export function recordOf(
  request: SimRequest,
  prepared: PreparedSimulation,
  faults: SimFaults,
  run: PassesResult,
): ReplayRecord {
  const program = programOf(request.subject);
  const { env, ...settings } = identifyingChanges(request.settings);
  return {
    fingerprint: prepared.fingerprint,
    // A job object has no hash, but its id must still be valid.
    job:
      program.kind === 'job'
        ? { path: program.path, hash: prepared.jobHash ?? '0'.repeat(16) }
        : null,
    inputs:
      program.kind !== 'job' && request.inputs.length === 0
        ? (replayOf(request.subject)?.record.inputs ?? [])
        : prepared.inputs.map(inputRecord),
    ...(request.pass === undefined ? {} : { pass: request.pass }),
    replicas: request.replicas,
    ...(request.latency !== null && { latency: formatLatency(request.latency) }),
    ...settings,
    ...(request.settings.allow.length > 0 && { allow: request.settings.allow }),
    ...(env !== undefined && { env: withoutSecrets(env) }),
    ...(Object.keys(prepared.sideFiles).length > 0 && {
      files: Object.fromEntries(
        Object.entries(prepared.sideFiles).map(([name, { path, hash }]) => [name, { path, hash }]),
      ),
    }),
    ...(prepared.compiled.facts.usesEvaluationConditions === true && {
      loading: request.settings.loading,
    }),
    memo: request.memo,
    sample: request.sample,
    ...(prepared.share < 1 && { share: prepared.share }),
    seed: run.last.reported.resolved.seed,
    generator: generatorOf(faults, run),
    traceHash: traceHashOf(run),
  };
}

export function inputRecord({
  path,
  base,
  bytes,
  name,
  isEmbedded,
  limit,
}: SimInput): ReplayRecord['inputs'][number] {
  const content = isEmbedded && { content: Buffer.from(bytes).toString('base64') };
  const origin = { ...(name !== '' && { name }), ...(base && { base }) };
  return { path, hash: contentHash(bytes), ...content, ...origin, ...(limit && { limit }) };
}

/**
 * Returns the faults as a replay id stores them. Those of the random generator (the swarm) become
 * lists, so that a replay does not depend on the generator.
 */
function generatorOf(faults: SimFaults, { passes }: PassesResult): ReplayRecord['generator'] {
  if (faults.kind === 'fail-rate') {
    const makespans = passes.map(({ result }) => result.makespan);
    return { kind: 'fail-rate', rate: faults.rate, makespans };
  }
  if (faults.kind === 'list' && !faults.mayBeFatal) return { kind: 'list', ...faultList(faults) };
  return { kind: 'drawn', passes: passes.map(({ reported }) => faultList(reported.resolved)) };
}

export function faultList({
  faults,
  knobs,
}: Pick<SimulationResult['resolved'], 'faults' | 'knobs'>): FaultList {
  return Object.keys(knobs).length === 0 ? { faults } : { faults, knobs };
}

function traceHashOf({ passes }: PassesResult): string {
  return combineHashes(passes.map(({ reported }) => reported.resolved.traceHash));
}

/** Rejects a replay that diverged, because its verdict says nothing about the original run. */
export function assertSameTrace({ subject }: SimRequest, run: PassesResult): void {
  if (subject.kind !== 'replay' || subject.anyway) return;
  const before = subject.record.traceHash;
  const now = traceHashOf(run);
  if (now === before) return;
  const variables = Object.keys(subject.record.env ?? {}).filter(mayBeSecret);
  const hint = `Check that you have passed the same values as in the recorded run for ${variables.join(', ')}, and that the job does not depend on a clock, a file or global state.`;
  throw new LispingError(
    'LISPING_E_REPLAY_TRACE',
    `The replay diverged: expected trace hash ${before}, got ${now}`,
    variables.length === 0 ? {} : { hint },
  );
}
