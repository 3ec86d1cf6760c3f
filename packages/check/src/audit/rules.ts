// The rules of an audit, for one function in one task (ADR 72). Each rule makes calls of its own, which are
// called probes, so the run gets exactly the results that it would get without an audit.
import {
  errorAt,
  recordText,
  type Invocation,
  type RecordRef,
  type UserFunction,
} from '@lisping/core';
import type { Finding } from '../properties/invariance.ts';
import { snapshot } from '../records.ts';
import type { Check } from '../request.ts';
import type { Counterexample, PropertyName } from '../result.ts';
import { Uses, type Monitor } from './monitor.ts';
import {
  detach,
  differ,
  fingerprintOf,
  runProbe,
  show,
  silence,
  showChange,
  type ProbeResult,
} from './probe.ts';
import type { Dependence, ShadowInstances } from './shadow-instances.ts';

/** In each pass, a function is probed twice on this many rows. */
const REPEATED_ROWS = 1000;
/** In each task, this many of them are probed again later. */
const REPLAYED_ROWS = 16;
/** One row in this many is also given to a shadow instance. It is prime, so that it meets no period of the input. */
const SHADOW_INTERVAL = 127;

export const STATE_HINT =
  'Keep no variables between the calls of a function: each task has its own, and sees only some of the rows. Use distinct(), aggregate() or flatMapGroups() for what spans rows.';

/** What the functions of a pass share. */
export interface RuleContext extends Pick<Check, 'locate'> {
  readonly monitor: Monitor;
  readonly shadows: ShadowInstances;
  /** The number of rows that each function has had in this pass. */
  readonly calls: number[];
  /** Notes the failure of a property, and ends the task. */
  readonly fail: (name: PropertyName, finding: Finding) => never;
}

interface Remembered {
  readonly invocation: Invocation;
  readonly outcome: ProbeResult;
  readonly record: RecordRef | undefined;
}

export class FunctionAudit {
  readonly #id: number;
  readonly #function: UserFunction;
  readonly #context: RuleContext;
  readonly #uses: Uses;
  readonly #remembered: Remembered[] = [];
  /** The rows that the function has had in this task, and those of them that `takeRows` has returned. */
  #rows = 0;
  #rowsTaken = 0;
  #nextReplay = 2;

  constructor(id: number, userFunction: UserFunction, context: RuleContext) {
    this.#id = id;
    this.#function = userFunction;
    this.#context = context;
    this.#uses = new Uses('function', userFunction.site);
  }

  /** Applies the rules around one of the run's calls. */
  watch<T>(invocation: Invocation, call: () => T): T {
    const { monitor, calls } = this.#context;
    const callsInPass = calls[this.#id] ?? 0;
    calls[this.#id] = callsInPass + 1;
    monitor.meter.tick();
    if (this.#rows++ < REPLAYED_ROWS || callsInPass < REPEATED_ROWS)
      this.#repeat(detach(invocation));
    const result = monitor.runAs(this.#uses, call);
    if (this.#uses.recent.size > 0) {
      this.#vary(this.#uses, silence(invocation));
      this.#uses.recent.clear();
    }
    // Any call may use what the job file has read at its top level. One change keeps that affordable.
    if (monitor.usesOfLoad.recent.size > 0) this.#vary(monitor.usesOfLoad, silence(invocation), 1);
    const isPowerOfTwo = this.#rows === this.#nextReplay;
    if (isPowerOfTwo) {
      this.#nextReplay *= 2;
      this.replay();
    }
    if (isPowerOfTwo || this.#rows % SHADOW_INTERVAL === 0)
      this.#compareWithShadow(silence({ ...invocation, wholeGroup: undefined }));
    return result;
  }

  /** Returns the number of rows since the last call. */
  takeRows(): number {
    const rows = this.#rows - this.#rowsTaken;
    this.#rowsTaken = this.#rows;
    return rows;
  }

  /** A function that keeps state may give the same result twice in a row, but another after other rows. */
  replay(): void {
    for (const { invocation, outcome, record } of this.#remembered) {
      const again = this.#probe(invocation);
      if (!differ(outcome, again)) continue;
      this.#fail('state', record, {
        message: `${this.#name} keeps state between calls: it gave another result for ${this.#describe(invocation)} after other ${this.#function.unit}s`,
        hint: STATE_HINT,
        outputs: [
          { label: 'at first', lines: outcome.lines },
          { label: 'later', lines: again.lines },
        ],
      });
    }
    this.#uses.recent.clear();
  }

  /** A cache with the wrong key gives each row the same result every time, but that of an earlier row. */
  #compareWithShadow(invocation: Invocation): void {
    const { monitor, shadows } = this.#context;
    const own = this.#probe(invocation);
    const shadow = shadows.probeUnchanged(this.#id, invocation);
    if (own.hasThrown || shadow === null || !differ(own, shadow)) return;
    this.#fail('state', monitor.where(), {
      message: `${this.#name} keeps state between calls: its result for ${this.#describe(invocation)} depends on the ${this.#function.unit}s before it`,
      hint: STATE_HINT,
      outputs: [
        { label: 'in this task', lines: own.lines },
        { label: 'in another task', lines: shadow.lines },
      ],
    });
  }

  /** A function gives the same result twice, and leaves its row as it was. */
  #repeat(invocation: Invocation): void {
    const { monitor, shadows } = this.#context;
    const { row } = invocation;
    const before = fingerprintOf(row);
    const copy = snapshot(row);
    const first = this.#probe(invocation);
    // The run's own call throws too, unless the probe had only the start of a group.
    if (first.hasThrown) return;
    if (fingerprintOf(row) !== before) {
      const message = `${this.#name} changed the row ${showChange(recordText(copy), recordText(row))}`;
      this.#fail('purity', monitor.where(), { code: 'LISPING_E_ROW_MODIFIED', message });
    }
    const second = this.#probe(invocation);
    // A source explains a difference better than the difference itself does.
    this.#vary(this.#uses, invocation);
    this.#vary(monitor.usesOfLoad, invocation);
    this.#uses.recent.clear();
    if (differ(first, second)) {
      this.#fail('purity', monitor.where(), {
        code: 'LISPING_E_IMPURE',
        message: `${this.#name} gave two results for ${this.#describe(invocation)}`,
        outputs: [
          { label: 'first call', lines: first.lines },
          { label: 'second call', lines: second.lines },
        ],
      });
    }
    this.#reject(shadows.varyVariables(this.#id, invocation, this.#function), invocation);
    if (this.#remembered.length < REPLAYED_ROWS) {
      const kept = { ...invocation, row: copy };
      this.#remembered.push({ invocation: kept, outcome: first, record: monitor.where() });
    }
  }

  /** A function may read the clock or a random source, as for a log, but its result must not depend on it. */
  #vary(uses: Uses, invocation: Invocation, variations?: number): void {
    this.#reject(
      this.#context.shadows.varySources(this.#id, invocation, uses, variations),
      invocation,
    );
  }

  #reject(dependence: Dependence | null, invocation: Invocation): void {
    if (dependence === null) return;
    const { property, cause, hint, where, outputs } = dependence;
    const message = `The result of ${this.#name} depends on ${cause}, for ${this.#describe(invocation)}`;
    const finding = { message, hint, outputs, ...(where && { where }) };
    this.#fail(property, this.#context.monitor.where(), finding);
  }

  #probe(invocation: Invocation): ProbeResult {
    const { monitor } = this.#context;
    const tick = (): void => monitor.outside(() => {});
    tick();
    return monitor.runAs(this.#uses, () => runProbe(this.#function, invocation, tick));
  }

  #fail(
    name: PropertyName,
    record: RecordRef | undefined,
    {
      outputs = [],
      ...finding
    }: Omit<Finding, 'status'> & Partial<Pick<Counterexample, 'outputs'>>,
  ): never {
    const where = this.#context.locate(errorAt(this.#function.site));
    const counterexample = { records: recordsAt(record), outputs };
    return this.#context.fail(name, {
      status: 'failed',
      ...(where && { where }),
      ...finding,
      counterexample,
    });
  }

  get #name(): string {
    return `${this.#function.method}()`;
  }

  #describe({ row }: Invocation): string {
    return `the ${this.#function.unit} ${show(row)}`;
  }
}

/** Returns the position of a map task as the records of a counterexample. That of a reduce task is only a key. */
export function recordsAt(record: RecordRef | undefined): Counterexample['records'] {
  return record === undefined || record.kind === 'key'
    ? []
    : [{ file: record.input, offset: record.offset, text: record.text }];
}
