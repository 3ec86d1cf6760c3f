// The steps that keep, remove or add columns by their names.
import { describeValue, isStruct } from '@lisping/core';
import { createToObject } from '@lisping/core/formats';
import type { AttachNode } from '../logical/nodes.ts';
import { createLayouts } from './grouping.ts';
import { columnError, getterOf } from './keys.ts';
import type { Operator } from './operator.ts';
import type { Step } from './task.ts';

type Struct = Record<string, unknown>;

/**
 * The most layouts (lists of property names) that a step caches. Only rows with computed names have
 * more.
 */
const LAYOUTS_MAX = 256;

export function select(operator: Operator, columns: readonly string[]): Step {
  const getters = columns.map((column) => getterOf(operator, column));
  const toRow = createToObject(columns);
  return (push) => (row) => push(toRow(getters.map((get) => get(row))));
}

export function drop(operator: Operator, columns: readonly string[]): Step {
  const dropped = new Set(columns);
  const reshape = perLayout(operator, (names, example) => {
    const missing = columns.find((column) => !Object.hasOwn(example, column));
    if (missing !== undefined) throw columnError(operator, missing, example);
    const kept = names.filter((name) => !dropped.has(name));
    const toRow = createToObject(kept);
    return (row) => toRow(kept.map((name) => row[name]));
  });
  return (push) => (row) => push(reshape(row, null));
}

/**
 * The last step of `lookup()`. It takes each `[row, match]` of a left join, and adds columns of the
 * match to the row. Those columns are null if there is no match.
 */
export function attach(operator: Operator, { columns }: AttachNode): Step {
  const added = columns.map(({ name }) => name);
  const getters = columns.map(({ source }) => getterOf(operator, source));
  const reshape = perLayout(operator, (names, example) => {
    const taken = columns.find(({ name }) => Object.hasOwn(example, name));
    if (taken !== undefined) {
      const hint = `Give it a new name, as in \`{ other: '${taken.source}' }\`, or drop() the row's own column first.`;
      throw operator.error(
        'LISPING_E_JOB_SHAPE',
        `lookup() adds the column "${taken.name}", which the row already has`,
        hint,
      );
    }
    const toRow = createToObject([...names, ...added]);
    return (row, match) => {
      const values = names.map((name) => row[name]);
      for (const get of getters) values.push(match === null ? null : get(match));
      return toRow(values);
    };
  });
  return (push) => (pair) => {
    const [row, match] = pair as [unknown, unknown];
    push(reshape(row, match));
  };
}

type Reshape<Row> = (row: Row, match: unknown) => object;

/**
 * Returns a function that builds a new row from an object. `prepare` is called once for each list
 * of property names, so that it can check them, and the new rows share a hidden class.
 */
function perLayout(
  operator: Operator,
  prepare: (names: readonly string[], example: Struct) => Reshape<Struct>,
): Reshape<unknown> {
  const layoutOf = createLayouts();
  const prepared = new Map<number, Reshape<Struct>>();
  return (row, match) => {
    if (!isStruct(row)) throw notAnObjectError(operator, row);
    const { id, names } = layoutOf(row);
    let reshape = prepared.get(id);
    if (reshape === undefined) {
      if (prepared.size >= LAYOUTS_MAX) prepared.clear();
      reshape = prepare(names, row);
      prepared.set(id, reshape);
    }
    return reshape(row, match);
  };
}

function notAnObjectError(operator: Operator, row: unknown): Error {
  return operator.error(
    'LISPING_E_ROW',
    `${operator.name}() needs the columns of an object, but the row is ${describeValue(row)}`,
    'Turn the rows into objects first, as in `map(([left, right]) => ({ ...left, ...right }))`.',
  );
}
