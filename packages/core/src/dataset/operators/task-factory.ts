// Implements `Task`, through which an operator reaches the engine, the host and the outputs of
// earlier passes.
import {
  blockOf,
  counterOf,
  instructionsOf,
  relativePathOf,
  RowCounts,
  sideFileOfPart,
  type Context,
  type MapContext,
  type ProgramHost,
  type RowCodec,
  type Statistic,
} from '@lisping/core';
import type { RowContext } from '../api/context-types.ts';
import { callError, type MethodCall } from '../logical/call.ts';
import { TASK_CONTEXT } from '../logical/task-context.ts';
import type { FusedStep, Pass } from '../planner/pass.ts';
import type { FunctionRegistry } from './function-registry.ts';
import type { RowCounter } from './row-counter.ts';
import type { Task, VisitRow } from './task.ts';

export interface TaskOptions {
  readonly host: ProgramHost;
  readonly codec: RowCodec;
  /**
   * Returns the name of the side file, a file that every task can read, with the output of an
   * earlier pass.
   */
  readonly sideFileOf: (pass: Pass) => string;
  /** Registers the user's functions. Present only in an audit. */
  readonly registry: FunctionRegistry | undefined;
}

/** The options for an operator's `Task`. Most apply only to a step, and not to a shuffle. */
interface StepOptions extends Partial<
  Pick<FusedStep, 'isRepeated' | 'side'> & Pick<Task, 'offerTests' | 'rows'>
> {
  /** Present if the step's rows come straight from a file. */
  readonly reader?: MapContext | undefined;
}

/** Serves the operators of one job. */
export class TaskFactory {
  readonly #options: TaskOptions;
  readonly #rows: RowCounter;
  readonly #atEnd: Task['atEnd'];

  constructor(options: TaskOptions, rows: RowCounter, atEnd: Task['atEnd']) {
    this.#options = options;
    this.#rows = rows;
    this.#atEnd = atEnd;
  }

  /** Creates the `Task` for one operator. */
  create(call: MethodCall, context: Context, step: StepOptions = {}): Task {
    const { side, reader, offerTests, rows = new RowCounts() } = step;
    return {
      index: context.task,
      context: this.#createRowContext(call, context, step),
      place() {
        if (reader === undefined) return { file: null, offset: null };
        const { file, offset } = reader.input;
        return { file: relativePathOf(file, reader.base?.()), offset };
      },
      memoryBytes: context.memoryBytes ?? this.#options.host.memoryBytes,
      warn: context.warn,
      codec: this.#options.codec,
      readSide: (visit) => {
        if (side !== undefined && side !== null) this.#read(side, context, visit);
      },
      offerTests,
      rows,
      reportFailed: (rule, n) => this.#rows.reportFailed(context, rule, n),
      reportKeyType: (type, isFound) => this.#rows.reportKeyType(context, call, type, isFound),
      totalsSink: () => (this.#options.registry ? undefined : context.totalsSink?.()),
      createSpillFile: () => this.#options.host.createSpillFile(context),
      instructions: instructionsOf(context),
      atEnd: this.#atEnd,
      report: (statistic, n) => report(context, statistic, n),
      bytesRead: context.bytesRead ?? (() => 0),
      skipRest: context.skipRest ?? (() => {}),
    };
  }

  /** Creates the context that the user's functions get with each row. */
  #createRowContext(
    call: MethodCall,
    context: Context,
    { isRepeated, reader }: StepOptions,
  ): Task['context'] {
    const rowContext = {
      [TASK_CONTEXT]: context,
      // Only the context of a `job()` has `file()`. Users may try it here too, so throw an error
      // with a hint.
      file(name: unknown): never {
        throw noFileMethodError(call, name);
      },
      parameter: (...args: Parameters<RowContext['parameter']>) => context.parameter(...args),
      counter: isRepeated
        ? () => {}
        : (...args: Parameters<RowContext['counter']>) => context.counter(...args),
      get input() {
        if (reader === undefined) throw noFileError(call);
        const { file, offset } = reader.input;
        return { file, offset };
      },
    };
    return rowContext;
  }

  /** Visits the rows of an earlier pass. */
  #read(pass: Pass, context: Context, visit: VisitRow): void {
    const { host, codec, sideFileOf } = this.#options;
    const nameOfPart = (part: number): string => sideFileOfPart(sideFileOf(pass), part);
    const reader = codec.createReader();
    for (let part = 0; part === 0 || context.hasFile?.(nameOfPart(part)) === true; part++) {
      for (const bytes of host.readBlocks(context.file(nameOfPart(part)))) {
        const block = blockOf(bytes);
        for (let start = 0; start < bytes.length; start = reader.at + 1)
          visit(reader.read(block, start), block, start);
      }
    }
  }

  /** Returns false if the driver has not run an auxiliary pass, or has discarded its output. */
  hasOutput(pass: Pass, context: Context): boolean {
    return context.hasFile?.(sideFileOfPart(this.#options.sideFileOf(pass), 0)) === true;
  }

  readAll(pass: Pass, context: Context): unknown[] {
    const rows: unknown[] = [];
    this.#read(pass, context, (row) => rows.push(row));
    return rows;
  }
}

/** Adds to a statistic, if the host of the task reports them. */
export function report(context: Context, statistic: Statistic, n: number): void {
  context.count?.(counterOf(statistic), n);
}

function noFileMethodError(call: MethodCall, name: unknown): Error {
  const message = `${call.method}() calls context.file(), which only a job() has`;
  const hint = `Declare \`const file = sideFile('${String(name)}', (bytes) => ...)\`, and call \`file.get(context)\`.`;
  return callError(call, 'LISPING_E_JOB_SHAPE', message, { hint });
}

function noFileError(call: MethodCall): Error {
  const message = `${call.method}() uses context.input, but its rows do not come straight from a file`;
  const hint = 'Add the file or the offset to the row in a map() directly after read().';
  return callError(call, 'LISPING_E_JOB_SHAPE', message, { hint });
}
