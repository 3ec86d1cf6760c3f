// Collects the runs that the page of `--report` draws.
import {
  describePass,
  formatCount,
  formatSeconds,
  plural,
  publicCounters,
  type PassOutline,
} from '@lisping/core';
import { encodeRun, type ReportRun, type ScheduleTimes } from '@lisping/sim/report';
import {
  describeKnobs,
  formatLatency,
  simulate,
  type ShrinkResult,
  type SimulationOptions,
  type SimulationResult,
  type TraceEvent,
} from '@lisping/sim';
import { programTimes } from '../job-time.ts';
import type { Recording, SimHeader, SimReply, SimRequest } from '../messages.ts';
import type { PassesResult } from '../engine.ts';
import { replayCommand } from '../replay/command.ts';
import { printableReplayId } from '../replay/id.ts';
import { embedsInput } from '../subject.ts';

/** The number of tasks that a simulated replica runs at once. */
export const SLOTS = 2;

/**
 * The longest replay id that a report shows in full. A longer one is replaced by the path of a
 * local file. The limit is high, since a report is often opened on another machine.
 */
const ID_CHARACTERS_MAX = 2000;

export class RunCollector {
  readonly #passes: TraceEvent[][] = [];
  readonly #request: SimRequest;
  #minimal: Omit<ReportRun, 'pass'> | null = null;

  constructor(request: SimRequest) {
    this.#request = request;
  }

  /** Starts collecting the events of the next pipeline pass. */
  nextPass(): void {
    this.#passes.push([]);
  }

  write(event: TraceEvent): void {
    this.#passes.at(-1)?.push(event);
  }

  /** Reruns the shrunk schedule to record its trace. `options` are those of the original run. */
  addMinimal(options: SimulationOptions, shrunk: ShrinkResult, replay: string): void {
    const events: TraceEvent[] = [];
    const { seed, faults, knobs, replicas, reduces, splitBytes, inputs } = shrunk;
    const result = simulate({
      ...options,
      seed,
      faults,
      knobs,
      replicas,
      reduces,
      splitBytes,
      inputs,
      splits: undefined,
      skipped: new Set(),
      schedules: 1,
      makespan: 0,
      trace: (event) => events.push(event),
    });
    this.#minimal = {
      role: 'minimal',
      title: shrunk.minimal ? 'Minimal failing schedule' : 'Smaller failing schedule',
      command: this.#command(replay),
      facts: factsOf(
        { seed, replicas, latency: this.#request.latency },
        describeInjected(result),
        passTime(result, events),
      ),
      settings: describeKnobs(knobs),
      lease: knobs.lease,
      slots: knobs.slots ?? options.slots,
      events,
      timeline: result.resolved.timeline,
      ...totalsOf(result),
    };
  }

  finish(reply: SimReply, run: PassesResult, outlines: readonly PassOutline[]): Recording {
    const results = run.passes.map(({ reported }) => reported);
    const times = results.map((result, step) => passTime(result, this.#passes[step] ?? []));
    const time = times.reduce((sum, each) => sum + each, 0);
    const shown = shownSteps(reply, results);
    const runs = results
      .map((result, pass): ReportRun => ({
        role: 'original',
        title: this.#titleOf(reply, pass),
        pass: reply.passes[pass]!.index,
        command: null,
        facts: null,
        settings: describeKnobs(result.resolved.knobs),
        lease: result.resolved.knobs.lease,
        slots: result.resolved.knobs.slots ?? SLOTS,
        events: this.#passes[pass] ?? [],
        timeline: result.resolved.timeline,
        ...totalsOf(result),
      }))
      .filter((_, step) => shown.has(step));
    if (this.#minimal !== null) runs.push({ ...this.#minimal, pass: runs.at(-1)!.pass });
    // An embedded input is shrunk, so its line numbers are not those of the user's file.
    const isEmbedded = embedsInput(this.#request.subject);
    const hasProblem = reply.verdict !== 'passed' || reply.warnings.length > 0;
    return {
      replayCommands: {
        original: this.#command(reply.replay),
        minimal: this.#command(reply.shrunk?.replay ?? reply.replay),
      },
      facts: [
        ...factsOf(
          reply.title,
          describeFaultSource(this.#request, reply),
          // The headline has the times of a job that has succeeded.
          reply.jobTime === null ? time : null,
        ),
        ...scheduleFact(this.#request, reply, run, time),
      ],
      runs: runs.map(encodeRun),
      scheduleTimes: scheduleTimes(reply, run),
      outlines,
      steps: reply.passes.map((pass, step) => ({
        ...pass,
        counters: totalsOf(results[step]!).counters,
        wallMilliseconds: (times[step] ?? 0) / 1000,
      })),
      inputs: hasProblem && !isEmbedded ? run.passes.flatMap(({ options }) => options.inputs) : [],
    };
  }

  #command(id: string): string {
    return replayCommand(printableReplayId(id, ID_CHARACTERS_MAX), this.#request);
  }

  #titleOf(reply: SimReply, step: number): string {
    if (reply.title.passes.length > 1) return `Pass ${describeStep(reply, step)}`;
    return this.#minimal === null ? 'Schedule' : 'Original schedule';
  }
}

/**
 * Returns the indexes of the steps that the report draws. A step is one execution of a pass, and
 * loops and joins can run a pass several times. The report shows one step per pass: the one that
 * has failed, else the last in which a fault has ended an attempt, else the last.
 */
function shownSteps({ passes }: SimReply, results: readonly SimulationResult[]): Set<number> {
  const steps = new Map(passes.map(({ index }, step) => [index, step]));
  for (const [step, { index }] of passes.entries()) {
    const result = results[step];
    if (result !== undefined && (result.endedAttempts > 0 || result.verdict !== 'passed'))
      steps.set(index, step);
  }
  return new Set(steps.values());
}

/** Describes a pass that has run, as in `2 of 5: sortBy id (round 3)`. */
function describeStep({ title, passes }: SimReply, step: number): string {
  return describePass(passes[step]!, title.passes.length);
}

function totalsOf({ resolved }: SimulationResult): Pick<ReportRun, 'counters' | 'partitions'> {
  const { counters = {}, partitions = [] } = resolved.committed ?? {};
  // Some counters only carry warnings.
  return {
    counters: publicCounters(counters),
    partitions,
  };
}

/**
 * Returns how long a pass has taken, in microseconds. Its trace is longer, because the simulation
 * goes on until the faults have healed and the cluster has cleaned up. Only a pass whose job has
 * never ended counts until the end of its trace.
 */
function passTime({ resolved }: SimulationResult, events: readonly TraceEvent[]): number {
  return resolved.completedAt ?? events.at(-1)?.at ?? 0;
}

function factsOf(
  { seed, replicas, latency }: Pick<SimHeader, 'seed' | 'replicas' | 'latency'>,
  faults: string,
  microseconds: number | null,
): string[] {
  return [
    `seed ${seed}`,
    plural(replicas, 'replica'),
    faults,
    ...(latency === null ? [] : [`latency ${formatLatency(latency)}`]),
    ...(microseconds === null ? [] : [`${formatSeconds(microseconds, 1)} simulated`]),
  ];
}

/** Says where the faults come from. A replay has no fault file, so it counts its faults. */
function describeFaultSource(request: SimRequest, reply: SimReply): string {
  const { faults, failRate } = reply.title;
  if (request.faults.kind === 'file') return `faults from ${request.faults.path}`;
  if (faults === 'swarm') return 'swarm';
  if (faults !== null) return describeInjected(reply);
  return failRate > 0 ? `fail rate ${failRate}` : 'no faults';
}

/** Counts the faults that have acted, as the headline does. A schedule may list more. */
function describeInjected({ faults }: Pick<SimulationResult, 'faults'>): string {
  const count = Object.values(faults).reduce((sum, each) => sum + each, 0);
  return plural(count, 'fault');
}

/** Returns the data for the plot of job times. A single schedule has no plot. */
function scheduleTimes(reply: SimReply, run: PassesResult): ScheduleTimes | undefined {
  const program = programTimes(run.passes.map(({ result }) => result));
  if (program === null || reply.schedules === 1) return undefined;
  const { bySchedule, faultFree } = program;
  return {
    times: Array.from({ length: reply.schedules }, (_, index) => bySchedule.get(index) ?? null),
    faultFree,
    drawn: run.schedule,
    drawnFaultFree: reply.jobTime?.slowestFaultFreeMicroseconds ?? null,
    canceled: reply.cancelled,
    failed: reply.failedJobs,
  };
}

/** Says which schedule the report shows, why, and how long it has taken, if several ran. */
function scheduleFact(
  request: SimRequest,
  { schedules, failing, jobTime }: SimReply,
  run: PassesResult,
  microseconds: number,
): string[] {
  if (request.schedules === 1) return [];
  const passing = jobTime === null ? 'last' : 'slowest';
  const which = failing === undefined ? passing : 'first failing';
  const number = `${formatCount(run.schedule + 1)} of ${formatCount(schedules)}`;
  return [
    `showing the ${which} schedule (${number}), which took ${formatSeconds(microseconds, 1)}`,
  ];
}
