// Collects the results of `lisping check` for a dataset program. A property is a claim under test,
// such as `purity`, and a finding is the outcome of one test of it. Each property is reported once,
// however often it was tested.
import { plural, type LispingError, type PassRef } from '@lisping/core';
import { withPlace } from '../error-origin.ts';
import { passed, skipped, type Finding } from '../properties/invariance.ts';
import { isWanted, type Check } from '../request.ts';
import type { PropertyName, PropertyResult } from '../result.ts';
import { inconclusiveError, propertyError } from '../verdict.ts';
import { REPEATED_ROWS } from './rules.ts';

/** The result of each property if nothing is reported for it. */
const DEFAULTS: readonly (readonly [PropertyName, Finding])[] = [
  ['runs', passed('The passes run without an error')],
  ['purity', passed('Functions give one result for a row, and do not modify it')],
  ['retry', passed('No result depends on the clock, randomness, locale or host')],
  ['state', passed('No function keeps state that changes its results')],
  ['environment', passed('No function reads an environment variable without --env')],
  ['side-effects', passed('No function writes a file, or opens a socket or process')],
  ['fold', skipped('No row reached an a.fold() outside a window')],
  ['key-equality', skipped('No rows were grouped')],
  ['optimizer', skipped('The optimizer is off')],
];

const SEVERITY: readonly Finding['status'][] = ['skipped', 'passed', 'warning', 'failed'];

/** A finding that may hold only for a part of the rows or keys, as its message then says. */
export type ScopedFinding = Finding & { readonly isPartial?: true };

/** Returns a passed finding. `scope` says what was tested, and is null if that was everything. */
export function passedOn(message: string, scope: string | null): ScopedFinding {
  return scope === null ? passed(message) : { ...passed(`${message}, ${scope}`), isPartial: true };
}

export class Findings {
  /**
   * The pending finding for an `a.fold()` that collects rows in a list, such as `[a, b]` or
   * `[b, a]` depending on which row came first. A later step may sort the list, so this is a
   * failure only if reversing the rows changes an output.
   */
  unorderedFold: Finding | undefined;
  /**
   * Set if the result of an `a.fold()` depends on the order of its rows, and only later passes read
   * that result. The warning is held back until the two whole runs have shown whether the
   * difference reaches an output.
   */
  intermediateOrder: Finding | undefined;
  /** True if a function has got more than `REPEATED_ROWS` rows in a pass. */
  hasUnrepeatedRows = false;
  readonly #check: Check;
  readonly #results = new Map<PropertyName, PropertyResult>();
  /** The properties that have passed on only a part of the rows or keys. */
  readonly #partial = new Set<PropertyName>();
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
   * findings the first is kept, except that a later `passed` replaces an earlier one. But it does
   * not replace one that `isPartial`, since it would claim more than was tested.
   */
  add(name: PropertyName, { isPartial, ...finding }: ScopedFinding, pass?: PassRef): void {
    if (finding.status === 'passed' && this.#partial.has(name)) return;
    if (isPartial) this.#partial.add(name);
    this.#record(withPlace({ ...finding, name, pass: pass?.index ?? 0 }, this.#check), pass);
  }

  /** Like `add`, but a finding without a place does not get that of a pass, which would mislead. */
  addUnplaced(name: PropertyName, finding: Finding): void {
    this.#record({ ...finding, name, pass: 0 }, undefined);
  }

  #record(result: PropertyResult, pass: PassRef | undefined): void {
    const { name, status } = result;
    const known = this.#results.get(name);
    const rise = SEVERITY.indexOf(status) - SEVERITY.indexOf(known?.status ?? 'skipped');
    if (known !== undefined && (rise < 0 || (rise === 0 && status !== 'passed'))) return;
    this.#results.set(name, result);
    if (this.#hasFailed) return;
    this.#hasFailed = status === 'failed';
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
      const finding = isVacuous ? skipped('No function was called') : this.#withScope(name, usual);
      return this.#results.get(name) ?? { ...finding, name, pass: 0 };
    });
  }

  #withScope(name: PropertyName, finding: Finding): Finding {
    if (name !== 'purity' || !this.hasUnrepeatedRows) return finding;
    return passed(`${finding.message}, on the first ${plural(REPEATED_ROWS, 'row')} of each`);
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
