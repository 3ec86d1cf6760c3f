// Scans remote CSV files for the ends of their records, as rarely as possible. A scan downloads
// most of a file.
import {
  assert,
  BLOCK_BYTES_DEFAULT,
  rangesOf,
  type ByteRange,
  type LispingError,
  type PassOutline,
} from '@lisping/core';
import type { FileRef } from '@lisping/storage/io';
import type { PassPlan } from '../engine.ts';
import type { Program } from '../program.ts';
import { isRemote } from './tentative.ts';

/** The scans of one run. */
export class CsvScans {
  readonly #program: Program;
  /** The ranges of each scanned file, by its location and dialect, and then by the split size. */
  readonly #ranges = new Map<string, Map<number, readonly ByteRange[]>>();

  constructor(program: Program) {
    this.#program = program;
  }

  /** Returns the program with which to plan a pass. It answers from earlier scans where it can. */
  programFor(outline: Omit<PassOutline, 'sideFiles'>): Program {
    // The size of a split matters only if each map task writes a part of the output.
    const needsExactSize = !outline.hasReduce && outline.destination.kind === 'output';
    const planSplits: Program['planSplits'] = async ({ pass, files }) => {
      const known = files.map(({ file, splitBytes }) => {
        const bySize = this.#scansOf(outline, file);
        const [ofAnySize] = needsExactSize ? [] : (bySize?.values() ?? []);
        return bySize?.get(splitBytes) ?? ofAnySize;
      });
      const unknown = files.filter((_, at) => known[at] === undefined);
      const answers = (await this.#program.planSplits({ pass, files: unknown })).values();
      return files.map(({ file, splitBytes }, at) => {
        const earlier = known[at];
        if (earlier !== undefined) return earlier;
        const { value: ranges } = answers.next();
        assert(ranges !== undefined, 'the program answers for each file');
        this.#scansOf(outline, file)?.set(splitBytes, ranges);
        return ranges;
      });
    };
    return { ...this.#program, planSplits };
  }

  /**
   * Returns true if a cut within a quoted field may have caused the error of a tentative pass. It
   * scans only the file of the failed record. A map task that has died without naming a record may
   * have read any file.
   */
  async mayBlameCut(plan: PassPlan, { record }: LispingError): Promise<boolean> {
    // A reduce task starts only if all map tasks have succeeded, which shows that all cuts were
    // right.
    if (record?.kind === 'key' && record.input.startsWith('reduce-')) return false;
    const suspects = [...plan.files.entries()].filter(([, { path }]) => path === record?.input);
    if (suspects.length === 0) return true;
    for (const [index, file] of suspects) {
      const cuts = plan.splits.flatMap(rangesOf).filter((range) => range.file === index);
      if (cuts.length === 1 || this.#scansOf(plan, file) === undefined) continue;
      const splitBytes = plan.splitBytes ?? file.blockSize ?? BLOCK_BYTES_DEFAULT;
      const request = { pass: plan.index, files: [{ file, splitBytes }] };
      const [ranges = []] = await this.programFor(plan).planSplits(request);
      const starts = new Set(ranges.map(({ start }) => start));
      if (cuts.some(({ start }) => !starts.has(start))) return true;
    }
    return false;
  }

  /** Returns undefined unless the file is remote, and is divided by a scan. */
  #scansOf(
    { inputs }: Pick<PassOutline, 'inputs'>,
    file: FileRef,
  ): Map<number, readonly ByteRange[]> | undefined {
    const input = inputs[file.input ?? 0];
    if (input?.splitting !== 'scan' || !isRemote(file)) return undefined;
    const key = `${input.csvDialect} ${file.location}`;
    return this.#ranges.getOrInsertComputed(key, () => new Map<number, readonly ByteRange[]>());
  }
}
