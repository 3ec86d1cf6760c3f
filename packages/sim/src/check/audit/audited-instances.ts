// Supplies instances of a dataset program whose operators report their calls to an auditor.
import {
  assert,
  type AuditedProgram,
  type Auditor,
  type CompiledProgram,
  type RecompileOptions,
} from '@lisping/core';
import { Instances } from '../engine/instances.ts';
import type { Change, Monitor } from '../engine/monitor.ts';
import type { Check } from '../request.ts';

export class AuditedInstances extends Instances {
  /** The original program, with its calls monitored. */
  readonly monitored: AuditedProgram;
  readonly #monitor: Monitor;
  /** For a long program without state: one instance for each change, which its tasks share. */
  readonly #shared = new Map<string, AuditedProgram>();
  /** The auditor of the latest task that has its own. Tasks run one at a time. */
  #auditor: Auditor;
  readonly #forwarder: Auditor = {
    watch: (...args) => this.#auditor.watch(...args),
    asUserCode: (...args) => this.#auditor.asUserCode(...args),
    outside: (work) => this.#auditor.outside(work),
    onGrouped: (key, row) => this.#auditor.onGrouped(key, row),
  };

  constructor(check: Check, monitor: Monitor) {
    super(check, monitor);
    this.#monitor = monitor;
    this.#auditor = monitor;
    this.monitored = recompile(check.compiled, { auditor: monitor });
  }

  /** Like `take`, but compiles the instance with `options`. */
  takeAudited(options: RecompileOptions, change: Change = {}): AuditedProgram {
    const isMonitored = options.auditor === this.#monitor;
    if (isMonitored && !options.isPlain && !this.areFresh) return this.monitored;
    if (this.monitored.facts.mayShareInstance !== true)
      return recompile(this.take(change), options);
    if (!isMonitored) this.#auditor = options.auditor;
    const auditor = isMonitored ? this.#monitor : this.#forwarder;
    const key = JSON.stringify([isMonitored, options.isPlain === true, change]);
    return this.#shared.getOrInsertComputed(key, () =>
      recompile(this.take(change), { ...options, auditor }),
    );
  }
}

export function recompile(program: CompiledProgram, options: RecompileOptions): AuditedProgram {
  assert(program.kind === 'dataset', 'only a dataset is audited');
  return program.recompile(options);
}
