// The operators that look at one row at a time.
import { getterOf } from './keys.ts';
import { nodeOf, type Node, type Step } from './node.ts';
import type { Operator, RowFunction } from './operator.ts';

export function stepOf(
  operator: Operator,
  parent: Node,
  open: Step['open'],
  detail = '',
): Node<Step> {
  return nodeOf(operator, { kind: 'step', parent, open }, detail);
}

export function map(operator: Operator, parent: Node, f: RowFunction): Node {
  return stepOf(
    operator,
    parent,
    (push, { context }) =>
      (row) =>
        operator.pass(operator.call(f, row, context), push),
  );
}

export function flatMap(operator: Operator, parent: Node, f: RowFunction): Node {
  return stepOf(
    operator,
    parent,
    (push, { context }) =>
      (row) =>
        operator.each(f, row, context, push),
  );
}

export function filter(operator: Operator, parent: Node, f: RowFunction): Node {
  return stepOf(operator, parent, (push, { context }) => (row) => {
    if (operator.call(f, row, context)) push(row);
  });
}

export function select(operator: Operator, parent: Node, columns: readonly string[]): Node {
  if (parent.kind === 'read' && parent.format.select !== undefined) {
    const read = {
      kind: 'read',
      name: parent.name,
      format: parent.format.select(columns),
    } as const;
    return nodeOf(parent.operator, read, `${parent.name} (${columns.join(', ')})`);
  }
  const getters = columns.map((column) => getterOf(operator, column));
  const toRow = rowBuilder(columns);
  return stepOf(
    operator,
    parent,
    (push) => (row) => push(toRow(getters.map((get) => get(row)))),
    columns.join(', '),
  );
}

/** Returns a function that names values. */
export function rowBuilder(
  names: readonly string[],
): (values: readonly unknown[]) => Record<string, unknown> {
  // Copying a blank row is faster than adding properties, and is safe for `__proto__`.
  const blank: Record<string, unknown> = Object.fromEntries(names.map((name) => [name, null]));
  return (values) => {
    const row = { ...blank };
    for (let at = 0; at < names.length; at++) row[names[at]!] = values[at];
    return row;
  };
}
