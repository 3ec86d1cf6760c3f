// Generates the function that adds a row to all aggregates of its group, such as a count and a sum.
//
// An accumulator is usually "packed": it is a few doubles in an array that all groups share. A
// value that does not fit that form, such as a bigint in a sum, goes to a second, "unpacked"
// accumulator, which is an ordinary value.
//
// A loop over the aggregates would call them all from one call site, where V8 can inline none. So
// the generated function has one block for each aggregate, as in
//
//   { const at = start + 6; const value = select1(row); …; if (!isAdded) addUnpacked1(group, value); }
import { compile } from '@lisping/core/formats';
import type { Aggregate, TryAdd } from './aggregate.ts';

/** Adds a row to a group, whose packed accumulators lie in `numbers` from `start` on. */
export type AddRow = (numbers: Float64Array, start: number, group: number, row: unknown) => void;

/** One aggregate, and where its values go. */
interface Target {
  readonly aggregate: Aggregate;
  /** The position of the packed accumulator among the numbers of a group. */
  readonly offset: number;
  /** Takes a value that cannot be added to the packed accumulator. */
  readonly addUnpacked: (group: number, value: unknown) => void;
}

/**
 * With more aggregates than this, a loop is used, since V8 does not optimize a very long function.
 */
const COMPILED_AGGREGATES_MAX = 100;

const NEVER_ADDS: TryAdd = () => false;

export function createAddRow(targets: readonly Target[]): AddRow {
  if (targets.length > COMPILED_AGGREGATES_MAX) return interpretedAddRow(targets);
  const parameters = targets.map(
    (_, index) => `select${index}, tryAdd${index}, addUnpacked${index}`,
  );
  const functions = targets.flatMap(({ aggregate, addUnpacked }) => [
    aggregate.select,
    aggregate.packing?.tryAdd ?? NEVER_ADDS,
    addUnpacked,
  ]);
  const bind = compile<AddRow, unknown>(
    `((${parameters.join(', ')}) => (numbers, start, group, row) => {
      ${targets.map(blockOf).join('\n')}
    })(...values)`,
    functions.join(), // their source text, so that other aggregates get other machine code
  );
  return bind?.(functions) ?? interpretedAddRow(targets);
}

/** Returns the source text that adds a row to one aggregate. */
function blockOf({ aggregate, offset }: Target, index: number): string {
  const addAny = `isAdded = tryAdd${index}(numbers, at, value);`;
  const addNumber = aggregate.packing?.addNumberSource;
  return `{
    const at = start + ${offset};
    const value = select${index}(row);
    let isAdded;
    ${addNumber === undefined ? addAny : `if (typeof value === 'number') { ${addNumber} } else ${addAny}`}
    if (!isAdded) addUnpacked${index}(group, value);
  }`;
}

/** Does what the generated function does, where code cannot be generated. */
export function interpretedAddRow(targets: readonly Target[]): AddRow {
  return (numbers, start, group, row) => {
    for (const { aggregate, offset, addUnpacked } of targets) {
      const value = aggregate.select(row);
      if (aggregate.packing?.tryAdd(numbers, start + offset, value) !== true)
        addUnpacked(group, value);
    }
  };
}
