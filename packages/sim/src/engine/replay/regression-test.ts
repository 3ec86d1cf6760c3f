// Describes a replayed schedule as a test, for `lisping replay --as-test`. The test asserts the
// verdict and not a trace hash, so it stays meaningful after the protocol or the job changes.
import { reducesOf } from '@lisping/runtime/driver';
import { formatLatency, type SimulationResult } from '@lisping/sim';
import { staysInFile } from '../read-input.ts';
import { inputsAlone } from '../single-pass.ts';
import type { PreparedSimulation } from '../prepare.ts';
import type { SimRequest } from '../messages.ts';
import type { PassesResult } from '../engine.ts';
import { programOf, replayOf } from '../subject.ts';
import type { JobTest } from './test-file.ts';

export function regressionTest(
  request: SimRequest,
  prepared: PreparedSimulation,
  { last: { plan, options: last, result } }: PassesResult,
  isNondeterministic: boolean,
): JobTest {
  const program = programOf(request.subject);
  const { faults, knobs } = result.resolved;
  // The times and targets of faults fit only the pass for which they were drawn, so a test with
  // faults or knobs runs only that pass. Otherwise it runs every pass that the replay did.
  const hasFaults = !isNondeterministic && faults.length + Object.keys(knobs).length > 0;
  const only =
    hasFaults && (prepared.program.passes.length > 1 || plan.index > 0) ? last : undefined;
  const pass = only && plan.index;
  const hasOwnInput =
    request.inputs.length + (replayOf(request.subject)?.record.inputs.length ?? 0) > 0;
  // The test embeds its input, which `small-input.ts` may divide differently. Faults need the tasks
  // that they had.
  const keepsReduces = only !== undefined || (hasFaults && plan.independentOfSplits);
  const reduces = keepsReduces ? last.reduces : request.settings.reduces;
  // A number that the job chose itself is left out, because changing it may be the fix.
  const isOwnReduces =
    program.kind === 'job' &&
    reducesOf(prepared.program.passes, null)
      .filter((_, index) => index === (pass ?? index))
      .every((own) => own === reduces);
  const name = only?.job.name ?? prepared.program.facts.name;
  return {
    title: `${name}: ${isNondeterministic ? 'the job is deterministic' : titleOf(result)}`,
    matcher: 'toSurviveFaults',
    job: program.kind === 'job' ? program.path : { builtIn: 'word-count' },
    inputs: (only ? inputsAlone(only, only.inputs) : hasOwnInput ? prepared.inputs : []).map(
      (input) => ({
        name: input.name,
        source: input.limit !== undefined || staysInFile(input) ? input.path : input,
      }),
    ),
    settings: {
      ...prepared.settings,
      // The test names each of its files.
      recursive: false,
      reduces: isOwnReduces ? null : reduces,
      parts: only ? null : prepared.settings.parts,
      splitBytes: hasFaults ? last.splitBytes : prepared.settings.splitBytes,
    },
    options: {
      pass: pass ?? request.pass,
      replicas: request.replicas,
      latency: request.latency === null ? undefined : formatLatency(request.latency),
      faults: hasFaults ? faults : [],
      allowFatalFaults: (hasFaults && typeof last.faults === 'function') || undefined,
      knobs: hasFaults ? knobs : undefined,
      memo: request.memo ? undefined : false,
      types: replayOf(request.subject)?.skipsTypes === true ? false : undefined,
      sample: request.sample,
      checkDeterminism: isNondeterministic || undefined,
      // Shrinking would wait for the timeout again.
      shrink: result.error?.code === 'LISPING_E_TASK_STUCK' ? false : undefined,
      seed: request.seed,
    },
  };
}

function titleOf({ checks, error, verdict }: SimulationResult): string {
  const broken = checks.find((check) => !check.ok);
  if (broken !== undefined) return broken.title;
  if (error === undefined) return 'the job passes';
  return verdict === 'passed'
    ? `these faults fail the job with ${error.code}`
    : `the job does not fail with ${error.code}`;
}
