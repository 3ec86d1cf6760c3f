// Records a finished simulation for its replay id, and compares a replay with its record.
import { LispingError } from '@lisping/core';
import { NO_KNOBS, type Knobs, type SimulationResult } from '@lisping/sim';
import type { SimFaults } from '../faults.ts';
import { contentHash } from '../files/content-hash.ts';
import type { SimInput } from '../inputs.ts';
import type { LoadedSimulation } from '../load.ts';
import type { SimRequest } from '../messages.ts';
import type { PassesResult } from '../engine.ts';
import { programOf, replayOf } from '../subject.ts';
import type { ReplayRecord } from './record.ts';

/** Builds the replay record of the first failing schedule, or else of the last schedule. */
export function recordOf(
  request: SimRequest,
  loaded: LoadedSimulation,
  faults: SimFaults,
  results: readonly SimulationResult[],
): ReplayRecord {
  const program = programOf(request.subject);
  return {
    fingerprint: loaded.fingerprint,
    // A job object has no hash, but its id must still be valid.
    job:
      program.kind === 'job'
        ? { path: program.path, hash: loaded.jobHash ?? '0'.repeat(16) }
        : null,
    inputs:
      program.kind !== 'job' && request.inputs.length === 0
        ? (replayOf(request.subject)?.record.inputs ?? [])
        : loaded.inputs.map(inputRecord),
    ...(request.pass === undefined ? {} : { pass: request.pass }),
    replicas: request.replicas,
    reduces: request.reduces,
    ...(request.parts !== undefined && { parts: request.parts }),
    splitBytes: request.splitBytes,
    parameters: { ...request.parameters },
    ...(request.optimize === false && { optimize: false }),
    ...(Object.keys(loaded.sideFiles).length > 0 && {
      files: Object.fromEntries(
        Object.entries(loaded.sideFiles).map(([name, { path, hash }]) => [name, { path, hash }]),
      ),
    }),
    ...(Object.keys(request.env).length === 0 ? {} : { env: request.env }),
    memo: request.memo,
    sample: request.sample,
    seed: results.at(-1)?.resolved.seed ?? request.seed,
    generator:
      faults === null
        ? {
            kind: 'fail-rate',
            rate: request.failRate,
            makespans: results.map((result) => result.makespan),
          }
        : { ...listOf(faults, results), ...recordedKnobs(results) },
    traceHash: traceHashOf(results),
  };
}

export function inputRecord({
  path,
  basePath,
  bytes,
  name,
  isEmbedded,
}: SimInput): ReplayRecord['inputs'][number] {
  const content = isEmbedded && { content: Buffer.from(bytes).toString('base64') };
  const place = { ...(name !== '' && { name }), ...(basePath && { basePath }) };
  return { path, hash: contentHash(bytes), ...content, ...place };
}

function recordedKnobs(results: readonly SimulationResult[]): { readonly knobs?: Knobs } {
  const knobs = results.at(-1)?.resolved.knobs ?? NO_KNOBS;
  return Object.keys(knobs).length === 0 ? {} : { knobs };
}

/** Stores the swarm's faults as an explicit list, so that a replay does not depend on the swarm. */
function listOf(
  faults: NonNullable<SimFaults>,
  results: readonly SimulationResult[],
): Extract<ReplayRecord['generator'], { kind: 'list' }> {
  if (faults !== 'swarm' && !('drawn' in faults)) return { kind: 'list', faults: [...faults] };
  return {
    kind: 'list',
    faults: results.at(-1)?.resolved.faults ?? [],
    drawnFor: results.length - 1,
  };
}

function traceHashOf(results: readonly SimulationResult[]): string {
  return results.at(-1)?.resolved.traceHash ?? '';
}

/** Rejects a replay that diverged, because its verdict says nothing about the original run. */
export function assertSameTrace({ subject }: SimRequest, { results }: PassesResult): void {
  if (subject.kind !== 'replay' || subject.anyway) return;
  const before = subject.record.traceHash;
  const now = traceHashOf(results);
  if (now === before) return;
  throw new LispingError(
    'LISPING_E_REPLAY_TRACE',
    `The replay diverged: expected trace hash ${before}, got ${now}`,
  );
}
