// Supplies instances of a dataset program whose operators report their calls to an auditor.
import {
  assert,
  type AuditedProgram,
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

  constructor(check: Check, monitor: Monitor) {
    super(check, monitor);
    this.#monitor = monitor;
    this.monitored = recompile(check.compiled, { auditor: monitor });
  }

  /** Like `take`, but compiles the instance with `options`. */
  takeAudited(options: RecompileOptions, change: Change = {}): AuditedProgram {
    const isUsual = options.auditor === this.#monitor && !options.isPlain;
    return isUsual && !this.areFresh ? this.monitored : recompile(this.take(change), options);
  }
}

export function recompile(program: CompiledProgram, options: RecompileOptions): AuditedProgram {
  assert(program.kind === 'dataset', 'only a dataset is audited');
  return program.recompile(options);
}
