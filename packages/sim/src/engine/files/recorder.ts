// Routes trace events to the file of `--trace` and to the recording for `--report`.
import type { PassOutline } from '@lisping/core';
import type { ShrinkResult, SimulationOptions, TraceEvent } from '@lisping/sim';
import { RunCollector } from './recording.ts';
import type { EngineOptions, PassesResult } from '../engine.ts';
import type { SimReply, SimRequest } from '../messages.ts';
import { createTraceFile, type TraceFile } from './trace.ts';

export class Recorder {
  /**
   * Starts the next pass, and returns the listener for its events. Undefined without `--trace` and
   * `--report`.
   */
  readonly nextTrace: EngineOptions['nextTrace'];
  readonly #trace: TraceFile | null;
  readonly #report: RunCollector | null;
  #passes = 0;

  /** Opens the trace immediately, so that an unwritable path fails before the simulation starts. */
  constructor(request: SimRequest) {
    this.#trace = request.trace === undefined ? null : createTraceFile(request.trace);
    this.#report = request.withRecording ? new RunCollector(request) : null;
    this.nextTrace = (this.#trace ?? this.#report) === null ? undefined : () => this.#nextPass();
  }

  #nextPass(): (event: TraceEvent) => void {
    if (this.#passes++ > 0) this.#trace?.nextPass();
    this.#report?.nextPass();
    return (event) => {
      this.#trace?.write(event);
      this.#report?.write(event);
    };
  }

  finishTrace(): void {
    this.#trace?.finish();
  }

  addMinimal(options: SimulationOptions, shrunk: ShrinkResult, replay: string): void {
    this.#report?.addMinimal(options, shrunk, replay);
  }

  withRecording(reply: SimReply, run: PassesResult, outlines: readonly PassOutline[]): SimReply {
    return this.#report === null
      ? reply
      : { ...reply, recording: this.#report.finish(reply, run, outlines) };
  }
}
