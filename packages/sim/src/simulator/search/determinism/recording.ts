/**
 * Records every event of a run with its effects, for comparison with another run. The trace hash
 * only shows that two runs differ; a recording shows where.
 */
import type { Effect } from '@lisping/core/protocol';
import type { Fault } from '../../cluster/faults/fault.ts';
import { NO_KNOBS, type Knobs } from '../../cluster/knobs.ts';
import type { Observer } from '../../cluster/protocol.ts';
import { TraceHash } from '../../kernel/trace-hash.ts';
import type { SimulationOptions } from '../../run/options.ts';
import { Simulation } from '../../run/simulate.ts';
import { tracer, type TraceEvent } from '../../trace/tracer.ts';

/** An event and its result. */
export interface RecordedStep {
  readonly event: TraceEvent;
  /** The state machine's effects or the task's result as JSON, or `''` for other events. */
  readonly output: string;
}

/** Beyond this many steps, only the digests are kept. */
const MAX_STEPS = 200_000;

/** A recorded run. It is plain data, so that it can be passed between processes. */
export interface Recording {
  readonly hash: string;
  readonly steps: readonly RecordedStep[];
  /** For each step, a hash of that step and all earlier ones. */
  readonly digests: readonly string[];
}

/** Identifies the schedule to run. */
export interface ScheduleToRecord {
  readonly seed: string;
  readonly faults: readonly Fault[];
  readonly knobs?: Knobs;
}

/** Runs a schedule in a fresh simulation and records it. */
export function recordRun(
  options: SimulationOptions,
  { seed, faults, knobs = NO_KNOBS }: ScheduleToRecord,
): Recording {
  const recorder = new Recorder();
  const simulation = new Simulation({ ...options, makespan: 0 });
  const { outcome } = simulation.runTrial({ seed, faults, knobs }, [recorder.observer]);
  return { hash: outcome.hash, steps: recorder.steps, digests: recorder.digests };
}

class Recorder {
  readonly steps: RecordedStep[] = [];
  readonly digests: string[] = [];
  readonly observer: Observer;
  private readonly hash = new TraceHash();
  private event: TraceEvent | null = null;

  constructor() {
    const base = tracer((event) => {
      this.event = event;
      if (!EVENTS_WITH_OUTPUT.has(event.event)) this.add('');
    }, 1);
    this.observer = { ...base, ...this.withEffects(base) };
  }

  /** Wraps the tracer's hooks for the events that have a result. */
  private withEffects(base: Observer): Observer {
    const effects = (output: readonly Effect[]): void => this.add(JSON.stringify(output));
    return {
      processStarted: (at, node, incarnation, output) => {
        base.processStarted?.(at, node, incarnation, output);
        effects(output);
      },
      delivered: (at, node, from, message, output) => {
        base.delivered?.(at, node, from, message, output);
        this.add(JSON.stringify([message, output]));
      },
      timerFired: (at, node, timer, output) => {
        base.timerFired?.(at, node, timer, output);
        effects(output);
      },
      completed: (at, node, request, result, output) => {
        base.completed?.(at, node, request, result, output);
        effects(output);
      },
      executed: (at, node, execution) => {
        base.executed?.(at, node, execution);
        const { checksums, part, counters, error } = execution;
        const partSummary = part === null ? null : { ...part, bytes: part.bytes.length };
        this.add(JSON.stringify({ checksums, part: partSummary, counters, error: error?.message }));
      },
    };
  }

  private add(output: string): void {
    const { event, hash } = this;
    if (event === null) return;
    const text = `${JSON.stringify(event)}${output}`;
    for (let i = 0; i < text.length; i++) hash.add(text.charCodeAt(i));
    this.digests.push(hash.toString());
    if (this.steps.length < MAX_STEPS) this.steps.push({ event, output });
    this.event = null;
  }
}

const EVENTS_WITH_OUTPUT: ReadonlySet<TraceEvent['event']> = new Set([
  'started',
  'delivered',
  'timer',
  'completed',
  'executed',
]);
