// Detects a run that may not replace rows because an input has no records, as after a failed export
// (`io/src/load-rules/stops.ts`). That applies if all inputs have none, or the result is empty too.
import { recordsWritten, statisticsOf, type ProgramOutline } from '@lisping/core';
import type { FileSystem } from '@lisping/io';
import { areComplete } from '../inputs/complete-directories.ts';
import type { ResolvedInputs } from '../inputs/inputs.ts';
import { summarizeOperator, tallyOperators } from '../summary/operator-rows.ts';
import type { FinishedPass } from '../summary/summary.ts';

export class InputState {
  /** The inputs without records, once it is known that they keep the run from replacing rows. */
  emptyInputs: readonly string[] = [];
  readonly #program: ProgramOutline;
  readonly #files: Pick<FileSystem, 'status'>;
  #inputs: ResolvedInputs | undefined;

  constructor(program: ProgramOutline, files: Pick<FileSystem, 'status'>) {
    this.#program = program;
    this.#files = files;
  }

  /** Decides before the first task, and so without counters, if no file has a byte. */
  async noteFiles(inputs: ResolvedInputs): Promise<void> {
    this.#inputs = inputs;
    const all = await this.#selectEmpty(inputs, (name) => this.#lacksBytes(name, inputs));
    if (all.length === inputs.files.size) this.emptyInputs = all;
  }

  /** Decides after the last task. */
  async noteCounts(finished: readonly FinishedPass[]): Promise<void> {
    const inputs = this.#inputs;
    // Hadoop returns no counters without a history server.
    const hasCounters = finished.some(
      ({ result }) => statisticsOf(result.counters).mapInputRecords !== undefined,
    );
    if (inputs === undefined || !hasCounters || this.emptyInputs.length > 0) return;
    const empty = await this.#selectEmpty(
      inputs,
      (name) => this.#countRecords(name, finished) === 0,
    );
    const isResultEmpty = finished.every(
      ({ plan, result }) =>
        plan.destination.kind !== 'output' || recordsWritten(result.counters) === 0,
    );
    if (isResultEmpty || empty.length === inputs.files.size) this.emptyInputs = empty;
  }

  /** Returns the inputs for which `isEmpty` holds, apart from the empty days of larger inputs. */
  async #selectEmpty(
    { files, skipped = [], tables = [] }: ResolvedInputs,
    isEmpty: (name: string) => boolean,
  ): Promise<string[]> {
    const skipping = [...skipped, ...tables.filter(({ skippedFiles }) => skippedFiles > 0)];
    const selected: string[] = [];
    for (const [name, read] of files) {
      if (!isEmpty(name)) continue;
      const hasOtherRecords = skipping.some(({ input }) => input === name);
      if (!hasOtherRecords || !(await areComplete(read, this.#files))) selected.push(name);
    }
    return selected;
  }

  #lacksBytes(name: string, inputs: ResolvedInputs): boolean {
    const files = inputs.files.get(name) ?? [];
    const readers = this.#program.passes
      .flatMap((pass) => pass.inputs)
      .filter(({ origin }) => origin?.input === name);
    if (readers.length === 0) return false;
    // A format that cannot be split, such as `wholeFiles()`, may give a record for an empty file.
    const needsBytes = readers.every(({ splitting }) => splitting !== 'none');
    // A stream has no version, and no size yet.
    return files.every(({ size, version }) => needsBytes && size === 0 && version !== '');
  }

  /** Returns the records of an input, with the malformed ones, or null if none were counted. */
  #countRecords(name: string, finished: readonly FinishedPass[]): number | null {
    const { kind, facts } = this.#program;
    const readers = finished
      .filter(({ plan }) => plan.inputs.some(({ origin }) => origin?.input === name))
      .map(({ result }) => statisticsOf(result.counters));
    if (readers.some(({ malformedRecords = 0 }) => malformedRecords > 0)) return null;
    if (kind === 'job') return readers[0]?.mapInputRecords ?? null;
    // Of several reads of one input, only one has a count.
    const tallies = tallyOperators(finished);
    const counts = facts.operators.flatMap((operator, index) =>
      operator.kind === 'read' && operator.input === name
        ? (summarizeOperator(operator, index, tallies)?.rowsIn ?? [])
        : [],
    );
    return counts.length === 0 ? null : Math.max(...counts);
  }
}
