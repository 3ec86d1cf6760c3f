// Implements `--report`: collects trace events during the simulation and writes the page at the end.
import { DEFAULT_TIMING } from '@lisping/core';
import {
  simulate,
  type ShrinkResult,
  type SimulationOptions,
  type SimulationResult,
  type TraceEvent,
} from '@lisping/sim';
import { printableReplayId } from '../replay/id.ts';
import type { SimReply, WorkerRequest } from '../messages.ts';
import { createAtomicFile, type AtomicFile } from './atomic-file.ts';
import { encodeRun, type ReportRun, renderReport } from '@lisping/report';

export class ReportFile {
  private readonly file: AtomicFile;
  private readonly passes: TraceEvent[][] = [];
  private minimal: ReportRun | null = null;

  /** Opens the file immediately. @throws LISPING_E_FILE, LISPING_E_DISK_FULL */
  constructor(path: string) {
    this.file = createAtomicFile(path, 'report');
  }

  /** Starts collecting the events of the next pipeline pass. */
  nextPass(): void {
    this.passes.push([]);
  }

  write(event: TraceEvent): void {
    this.passes.at(-1)?.push(event);
  }

  /** Reruns the minimized schedule to record its trace. `options` are those of the original run. */
  addMinimal(options: SimulationOptions, shrunk: ShrinkResult, replay: string): void {
    const events: TraceEvent[] = [];
    const { seed, faults, knobs, replicas, reduces, splitBytes, inputs } = shrunk;
    simulate({
      ...options,
      seed,
      faults,
      knobs,
      replicas,
      reduces,
      splitBytes,
      inputs,
      schedules: 1,
      makespan: 0,
      trace: (event) => events.push(event),
    });
    this.minimal = {
      role: 'minimal',
      title: shrunk.minimal ? 'Minimal failing schedule' : 'Smaller failing schedule',
      command: `lisping replay ${printableReplayId(replay, ID_CHARACTERS_MAX)}`,
      facts: factsOf({ seed, replicas }, [events]),
      slots: options.slots,
      events,
      checks: shrunk.checks,
      timeline: shrunk.timeline,
      counters: {},
      partitions: [],
    };
  }

  finish(request: WorkerRequest, reply: SimReply, results: readonly SimulationResult[]): void {
    const runs = results.map((result, pass): ReportRun => ({
      role: 'original',
      title: titleOf(reply, pass, results.length),
      command: null,
      facts: null,
      slots: SLOTS,
      events: this.passes[pass] ?? [],
      checks: result.checks,
      timeline: result.resolved.timeline,
      counters: result.counters,
      partitions: [],
    }));
    if (this.minimal !== null) runs.push(this.minimal);
    const { title, verdict, error } = reply;
    // Only a replay id can select one schedule out of many.
    const isAlone = verdict === 'passed' && request.schedules === 1;
    this.file.write(
      renderReport({
        version: request.version,
        job: title.job,
        verdict,
        command: isAlone
          ? request.rerunCommand
          : `lisping replay ${printableReplayId(reply.replay, ID_CHARACTERS_MAX)}`,
        facts: [...factsOf(title, this.passes), ...scheduleFact(request, reply)],
        warnings: [],
        failure:
          error === null
            ? null
            : { code: error.code, message: error.message, hint: error.hint ?? '' },
        lease: DEFAULT_TIMING.leaseDuration,
        runs: runs.map(encodeRun),
      }),
    );
    this.file.finish();
  }
}

function factsOf(
  { seed, replicas }: { readonly seed: string; readonly replicas: number },
  passes: readonly (readonly TraceEvent[])[],
): string[] {
  const runSimulation = passes.reduce((sum, events) => sum + (events.at(-1)?.at ?? 0), 0);
  return [
    `seed ${seed}`,
    `${replicas.toLocaleString('en-US')} ${replicas === 1 ? 'replica' : 'replicas'}`,
    `${(runSimulation / 1e6).toFixed(1)} s simulated`,
  ];
}

/** Says which schedule the report shows, if several ran. */
function scheduleFact(request: WorkerRequest, { failing, schedules }: SimReply): string[] {
  if (request.schedules === 1) return [];
  return [`schedule ${(failing?.schedule ?? schedules - 1) + 1} (${schedules} run)`];
}

/** A report is often opened on another machine, so it embeds any id that fits a command line. */
const ID_CHARACTERS_MAX = 2000;

/** The number of tasks that a simulated replica runs at once. */
export const SLOTS = 2;

function titleOf({ title, shrunk }: SimReply, pass: number, passes: number): string {
  if (passes > 1) return `Pass ${pass + 1} of ${passes}: ${title.passes[pass]?.job ?? ''}`;
  return shrunk === null ? 'Schedule' : 'Original schedule';
}
