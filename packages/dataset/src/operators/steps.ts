// The operators that look at one row at a time.
import { copyRow, type Projection } from '@lisping/core';
import { createToObject, specialize } from '@lisping/formats';
import type { RowFunction } from '../logical/expressions.ts';
import { getterOf } from './keys.ts';
import type { Call, Operator } from './operator.ts';
import type { Step } from './task.ts';

export function map(operator: Operator, f: RowFunction): Step {
  const call = operator.bind(f);
  return (push, { context }) =>
    (row) =>
      operator.pass(call(row, context), push);
}

export function flatMap(operator: Operator, f: RowFunction): Step {
  return (push, { context }) =>
    (row) =>
      operator.each(f, row, context, push);
}

export function filter(operator: Operator, f: RowFunction): Step {
  const createStep = specialize(String(f), (test: Call): Step => (push, { context }) => (row) => {
    if (test(row, context)) push(row);
  });
  return createStep(operator.bind(f));
}

export function select(operator: Operator, columns: readonly string[]): Step {
  const getters = columns.map((column) => getterOf(operator, column));
  const toRow = createToObject(columns);
  return (push) => (row) => push(toRow(getters.map((get) => get(row))));
}

export function copy(projection: Projection): Step {
  return (push) => (row) => push(copyRow(row, projection));
}
