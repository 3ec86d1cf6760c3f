// Notices that the job reads a column that its file lacks.
//
// Without a schema, a misspelled `row.pirce` is just undefined. So the rows are watched for reads
// of missing properties, which stop the run.
//
// The proxy is a row's prototype, because a proxy of the row itself would make `structuredClone`
// throw. Lisping's own code must therefore compare prototypes with `classOf`. A copy of a row is
// not watched, so the driver also compares the headers of the files.
import type { FormatContext } from '@lisping/core';
import { findCandidates, findNearName } from '../schema/names.ts';
import { missingColumnError } from '../schema/read-row.ts';

/**
 * Watching a row costs about 100 ns, but over 2 µs if it is also enumerated or serialized. Once
 * that has happened to this many rows of a split, only one row in this many is watched.
 */
const WHOLE_ROWS_MAX = 1_000;
/** Libraries read such properties of any object, to find out what it is. */
const PROBED = /^(toJSON|then|length|nodeType|inspect)$|^(__|\$\$|@@)/;

type Emit = (row: Record<string, unknown>, offset: number) => void;

/**
 * Wraps `emit`. While the job has a row, the row's prototype is a proxy of
 * `Object.prototype`, which sees only the reads of missing properties.
 */
export function watchColumns(
  emit: Emit,
  {
    input,
    names,
    optional,
  }: { input: string; names: readonly string[]; optional: readonly string[] },
  context: FormatContext,
): Emit {
  // `optional` does not excuse a column that the header has in another case.
  const absent = optional.filter((name) => findCandidates(names, name, optional).length === 0);
  const known = new Set([...names, ...absent]);
  let isUsedWhole = false;
  const watcher = new Proxy(Object.prototype, {
    ownKeys(target): (string | symbol)[] {
      isUsedWhole = true;
      return Reflect.ownKeys(target);
    },
    has(target, name): boolean {
      // A job that tests for a column with `in` knows that it may be missing.
      if (typeof name === 'string') known.add(name);
      return name in target;
    },
    get(target, name, row): unknown {
      if (name === 'toJSON') isUsedWhole = true;
      if (typeof name === 'string' && !(name in target || known.has(name) || PROBED.test(name))) {
        known.add(name);
        warnOfRead(name, input, names, context);
      }
      return Reflect.get(target, name, row);
    },
  });
  let rows = 0;
  let wholeRows = 0;
  return (row, offset) => {
    if (wholeRows >= WHOLE_ROWS_MAX && ++rows % WHOLE_ROWS_MAX !== 0) return emit(row, offset);
    isUsedWhole = false;
    Reflect.setPrototypeOf(row, watcher);
    emit(row, offset);
    Reflect.setPrototypeOf(row, Object.prototype);
    if (isUsedWhole) wholeRows++;
  };
}

function warnOfRead(
  name: string,
  input: string,
  names: readonly string[],
  context: FormatContext,
): void {
  context.warn('LISPING_W_MISSING_COLUMN.read', () => {
    const near = findNearName(names, name);
    const remedy =
      near === undefined
        ? `If these are not its columns, set \`delimiter\` or \`skipLines\`. If files may lack it, add \`optional: ['${name}']\` to csv(), or first test \`'${name}' in row\`.`
        : `Did you mean ${JSON.stringify(near)}? If the files spell it differently, first test \`'${name}' in row\`.`;
    const { message, hint } = missingColumnError(name, input, names, remedy);
    return { message: `${message}, which the job reads`, hint };
  });
}
