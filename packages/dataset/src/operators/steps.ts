// The operators that look at one row at a time.
import { createToObject, specialize } from '@lisping/formats';
import { getterOf } from './keys.ts';
import { nodeOf, type Node, type Step } from './node.ts';
import type { Call, Operator, RowFunction } from './operator.ts';

export function stepOf(
  operator: Operator,
  parent: Node,
  open: Step['open'],
  detail = '',
): Node<Step> {
  return nodeOf(operator, { kind: 'step', parent, open }, detail);
}

export function map(operator: Operator, parent: Node, f: RowFunction): Node {
  const call = operator.bind(f);
  return stepOf(
    operator,
    parent,
    (push, { context }) =>
      (row) =>
        operator.pass(call(row, context), push),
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
  const createOpen = specialize(
    String(f),
    (test: Call): Step['open'] =>
      (push, { context }) =>
      (row) => {
        if (test(row, context)) push(row);
      },
  );
  return stepOf(operator, parent, createOpen(operator.bind(f)));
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
  const toRow = createToObject(columns);
  return stepOf(
    operator,
    parent,
    (push) => (row) => push(toRow(getters.map((get) => get(row)))),
    columns.join(', '),
  );
}
