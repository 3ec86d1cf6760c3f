// Routes trace events to the file of `--trace` and to the recording for `--report`.
import type { PassOutline } from '@lisping/core';
import type { ShrinkResult, SimulationOptions } from '@lisping/sim';
import { RunCollector } from './recording.ts';
import type { PassesResult, TraceOfPass } from '../engine.ts';
import type { SimReply, SimRequest } from '../messages.ts';
import { createTraceFile, type TraceFile } from './trace.ts';

export class Recorder {
  readonly #trace: TraceFile | null;
  readonly #report: RunCollector | null;

  /** Opens the trace immediately, so that an unwritable path fails before the simulation starts. */
  constructor(request: SimRequest) {
    this.#trace = request.trace === undefined ? null : createTraceFile(request.trace);
    this.#report = request.withRecording ? new RunCollector(request) : null;
  }

  readonly traceOf: TraceOfPass = (pass) => {
    const trace = this.#trace;
    const report = this.#report;
    if (trace === null && report === null) return null;
    if (pass > 0) trace?.nextPass();
    report?.nextPass();
    return (event) => {
      trace?.write(event);
      report?.write(event);
    };
  };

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
