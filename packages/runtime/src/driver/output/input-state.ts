// Detects a run that may not replace rows because an input has no records, as after a failed export
// (`storage/src/io/load-rules/stops.ts`). That applies if all inputs have none, or the result is
// empty too.
import type { ProgramOutline } from '@lisping/core';
import type { FileSystem } from '@lisping/storage/io';
import { areComplete } from '../inputs/complete-directories.ts';
import type { ResolvedInputs } from '../inputs/inputs.ts';

/** What the counters of a run show. */
export interface Emptiness {
  /** The names of the inputs in which the tasks have found no record. */
  readonly withoutRecords: readonly string[];
  readonly isResultEmpty: boolean;
}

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
  async noteEmptiness({ withoutRecords, isResultEmpty }: Emptiness): Promise<void> {
    const inputs = this.#inputs;
    if (inputs === undefined || this.emptyInputs.length > 0) return;
    const empty = await this.#selectEmpty(inputs, (name) => withoutRecords.includes(name));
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
}
