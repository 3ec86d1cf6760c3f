// Collects the results of `lisping check` for a dataset program. A property is a claim under test,
// such as `purity`, and a finding is the outcome of one test of it. Each property is reported once,
// however often it was tested.
import { type LispingError, type PassRef } from '@lisping/core';
import { withPlace } from '../error-origin.ts';
import { passed, skipped, type Finding } from '../properties/invariance.ts';
import { isWanted, type Check } from '../request.ts';
import type { PropertyName, PropertyResult } from '../result.ts';
import { inconclusiveError, propertyError } from '../verdict.ts';

/** The result of each property if nothing is reported for it. */
const DEFAULTS: readonly (readonly [PropertyName, Finding])[] = [
  ['runs', passed('The passes run without an error')],
  ['purity', passed('Functions give one result for a row, and do not modify it')],
  ['retry', passed('No result depends on the clock, randomness, locale or host')],
  ['state', passed('No function keeps state that changes its results')],
  ['environment', passed('No function reads an environment variable without --env')],
  ['side-effects', passed('No function writes a file, or opens a socket or process')],
  ['fold', skipped('No row reached an a.fold()')],
  ['key-equality', skipped('No rows were grouped')],
  ['optimizer', skipped('The optimizer is off')],
];

const SEVERITY: readonly Finding['status'][] = ['skipped', 'passed', 'warning', 'failed'];

export class Findings {
  /**
   * The pending finding for an `a.fold()` that collects rows in a list, such as `[a, b]` or
   * `[b, a]` depending on which row came first. A later step may sort the list, so this is a
   * failure only if reversing the rows changes an output.
   */
  unorderedFold: Finding | undefined;
  readonly #check: Check;
  readonly #results = new Map<PropertyName, PropertyResult>();
  #error: LispingError | undefined;
  #hasFailed = false;

  constructor(check: Check) {
    this.#check = check;
  }

  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  /**
   * The error of the first failure, or else the inconclusive error of a task that may have failed
   * on partial input.
   */
  get error(): LispingError | undefined {
    return this.#error;
  }

  /**
   * Records a finding. For each property, the most severe finding is kept. Among equally severe
   * findings the first is kept, except that a later `passed` replaces an earlier one.
   */
  add(name: PropertyName, finding: Finding, pass?: PassRef): void {
    const known = this.#results.get(name);
    const rise = SEVERITY.indexOf(finding.status) - SEVERITY.indexOf(known?.status ?? 'skipped');
    if (known !== undefined && (rise < 0 || (rise === 0 && finding.status !== 'passed'))) return;
    const result = withPlace({ ...finding, name, pass: pass?.index ?? 0 }, this.#check);
    this.#results.set(name, result);
    if (this.#hasFailed) return;
    this.#hasFailed = finding.status === 'failed';
    // The property `runs` claims that no task throws, and gets a finding only if one did. If that
    // finding is merely a warning, the error may come from reading only a part of the input, which
    // makes the check inconclusive.
    if (this.#hasFailed) this.#error = propertyError(result).with({ pass });
    else if (name === 'runs') this.#error = inconclusiveError(result).with({ pass });
  }

  /** Returns the result of every requested property. Use it only after a run that has completed. */
  all({ hasCalls }: { readonly hasCalls: boolean }): PropertyResult[] {
    const wanted = DEFAULTS.filter(
      ([name]) => name === 'runs' || isWanted(this.#check.settings, name),
    );
    return wanted.map(([name, usual]) => {
      const isVacuous = !hasCalls && usual.status === 'passed' && name !== 'runs';
      const finding = isVacuous ? skipped('No function was called') : usual;
      return this.#results.get(name) ?? { ...finding, name, pass: 0 };
    });
  }

  /**
   * Returns only the warnings and failures, in the order in which they were reported. Use it after
   * a run that has ended early, which cannot show that any property holds.
   */
  problems(): PropertyResult[] {
    return [...this.#results.values()].filter(
      ({ status }) => status === 'warning' || status === 'failed',
    );
  }
}
