/**
 * Shrinking passes over the cluster configuration: fewer knobs, replicas and tasks.
 *
 * A pass proposes smaller variants of a failing run, and the runner keeps those that still fail in
 * the same way. For example, a crash of `replica-37` among 50 replicas may become a crash of
 * `replica-0` among two. Knobs are the cluster settings that the run overrides.
 */
import type { Fault } from '../../cluster/faults/fault.ts';
import { NO_KNOBS, withoutOneKnob } from '../../cluster/knobs.ts';
import type { InputBytes } from '@lisping/core';
import type { ShrinkCase } from './shrink-case.ts';
import type { ShrinkRunner } from './runner.ts';
import { derivedSeeds } from '../../faults/shrink/list-passes.ts';
import { validFault } from '../../cluster/faults/parse.ts';

/** The replica counts to try. */
const REPLICA_COUNTS = [1, 2, 3, 4, 6, 8, 12, 16, 25, 40, 80, 160];
/** The numbers of splits per replica to try. */
const SPLITS_PER_REPLICA = [1, 3, 6];
/** Seeds and time scales to try. A smaller cluster runs differently, so faults may need to move. */
const PERTURBATIONS: readonly (readonly [seed: number, numerator: number, denominator: number])[] =
  [
    [0, 1, 1],
    [1, 1, 1],
    [2, 1, 1],
    [0, 1, 2],
    [3, 1, 2],
    [4, 1, 1],
    [5, 1, 2],
    [6, 1, 4],
  ];

/** Resets all knobs to their defaults, or else as many as possible. */
export function resetKnobs(runner: ShrinkRunner): void {
  if (Object.keys(runner.best.knobs).length === 0 || runner.improves({ knobs: NO_KNOBS })) return;
  while (withoutOneKnob(runner.best.knobs).some((knobs) => runner.improves({ knobs })));
}

/** Tries smaller clusters and inputs, and keeps the first that reproduces the failure. */
export function shrinkCluster(runner: ShrinkRunner): void {
  const { best } = runner;
  const faults = best.faults;
  for (const cluster of smallerClusters(best)) {
    const renamed = renumberAll(faults, cluster.replicas);
    if (renamed === null) continue;
    if (perturb({ ...cluster, faults: renamed }).some((variant) => runner.accepts(variant))) return;
    if (runner.exhausted) return;
  }
}

/** Yields cases from small to large. Those that keep the whole input come last. */
function* smallerClusters(best: ShrinkCase): Iterable<ShrinkCase> {
  const sizes = REPLICA_COUNTS.filter((size) => size < best.replicas);
  const reduces = [
    ...new Set([Math.min(1, best.reduces), Math.min(3, best.reduces), best.reduces]),
  ];
  const bytes = totalBytes(best.inputs);
  for (const replicas of [...sizes, best.replicas]) {
    for (const splits of SPLITS_PER_REPLICA) {
      const wanted = replicas * splits * best.splitBytes;
      if (wanted >= bytes) break;
      const inputs = truncateInput(best.inputs, wanted);
      for (const count of reduces) yield { ...best, replicas, inputs, reduces: count };
    }
  }
  for (const replicas of [...sizes, best.replicas]) {
    for (const count of reduces) {
      if (replicas < best.replicas || count < best.reduces) {
        yield { ...best, replicas, reduces: count };
      }
    }
  }
}

/** Returns the case with other seeds and earlier fault times. */
function perturb(testCase: ShrinkCase): ShrinkCase[] {
  if (testCase.faults.length === 0) return [testCase];
  const seeds = [testCase.seed, ...derivedSeeds(testCase.seed, PERTURBATIONS.length)];
  return PERTURBATIONS.map(([seed, numerator, denominator]) => ({
    ...testCase,
    seed: seeds[seed] ?? testCase.seed,
    faults: testCase.faults.map((fault) =>
      scaleStartTime(fault, numerator, denominator, testCase.replicas),
    ),
  }));
}

function scaleStartTime(
  fault: Fault,
  numerator: number,
  denominator: number,
  replicas: number,
): Fault {
  if (numerator === denominator) return fault;
  const at = Math.floor((fault.at * numerator) / denominator);
  const until =
    'until' in fault && fault.until !== null ? { until: fault.until - fault.at + at } : {};
  return validFault({ ...fault, at, ...until }, replicas) ?? fault;
}

/** Renumbers the targeted replicas from 0. Returns `null` if there are more than `replicas`. */
function renumberAll(faults: readonly Fault[], replicas: number): readonly Fault[] | null {
  const remaining = renumberAndFilter(faults, replicas);
  return remaining.length < faults.length ? null : remaining;
}

/** Renumbers the targeted replicas from 0, and drops the faults whose targets do not fit. */
function renumberAndFilter(faults: readonly Fault[], replicas: number): readonly Fault[] {
  const names = new Map<string, string>();
  const rename = (target: string): string =>
    target.replaceAll(/replica-\d+/g, (name) => names.getOrInsert(name, `replica-${names.size}`));
  return faults.flatMap((fault) => {
    return validFault({ ...fault, target: rename(fault.target) }, replicas) ?? [];
  });
}

/** Removes the replicas and reduces that the failure no longer needs. */
export function reduceReplicas(runner: ShrinkRunner): void {
  for (const replicas of REPLICA_COUNTS.filter((size) => size < runner.best.replicas)) {
    const faults = renumberAll(runner.best.faults, replicas);
    if (faults !== null && runner.improves({ replicas, faults })) break;
  }
  if (runner.best.reduces > 1) runner.improves({ reduces: 1 });
}

/** The number of other seeds to try after removing replicas. */
const RESEED_TRIES = 40;

/**
 * Removes replicas together with the faults that target them. Returns whether it succeeded. It also
 * tries `origin`, the list of faults at an earlier stage of shrinking.
 */
export function removeFaultedReplicas(runner: ShrinkRunner, origin: readonly Fault[]): boolean {
  const { best } = runner;
  for (const replicas of REPLICA_COUNTS.filter((size) => size < best.replicas)) {
    for (const all of [best.faults, origin]) {
      const faults = renumberAndFilter(all, replicas);
      if (faults.length === 0 || faults.length === all.length) continue;
      const smaller = { ...best, replicas, faults };
      const reseeded = derivedSeeds(best.seed, RESEED_TRIES).map((seed) => ({ ...smaller, seed }));
      if ([...perturb(smaller), ...reseeded].some((variant) => runner.accepts(variant)))
        return true;
    }
  }
  return false;
}

/** Gives the targeted replicas the lowest numbers. */
export function renumberReplicas(runner: ShrinkRunner): void {
  const faults = renumberAll(runner.best.faults, runner.best.replicas);
  if (faults !== null) runner.improves({ faults });
}

function totalBytes(inputs: readonly InputBytes[]): number {
  return inputs.reduce((sum, input) => sum + input.bytes.length, 0);
}

/** Returns the first `wanted` bytes of the input, extended to the end of the line. */
function truncateInput(inputs: readonly InputBytes[], wanted: number): readonly InputBytes[] {
  const kept: InputBytes[] = [];
  let remaining = wanted;
  for (const { compressedSize: _compressedSize, bytes, ...file } of inputs) {
    if (remaining <= 0) break;
    const newline = remaining >= bytes.length ? -1 : bytes.indexOf(0x0a, remaining - 1);
    const end = newline < 0 ? bytes.length : newline + 1;
    kept.push({ ...file, bytes: bytes.subarray(0, end) });
    remaining -= end;
  }
  return kept;
}
