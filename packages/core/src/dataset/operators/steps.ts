// The operators that look at one row at a time.
import { copyRow, describeValue, hashText, type Projection } from '@lisping/core';
import { specialize } from '@lisping/core/formats';
import type { RowFunction } from '../logical/expressions.ts';
import type { FilterNode, KeyFilterNode, UpdateWhereNode } from '../logical/nodes.ts';
import { SEPARATOR, textOf } from './encoding.ts';
import { createKeyEncoder, keyGetterOf } from './keys.ts';
import { showRow, type Call, type Operator } from './operator.ts';
import type { Step } from './task.ts';

export function map(operator: Operator, f: RowFunction): Step {
  const call = operator.bind(f);
  return (push, { context }) =>
    (row) =>
      operator.pass(call(row, context), push);
}

export function updateWhere(operator: Operator, node: UpdateWhereNode): Step {
  const test = bindStrictTest(operator, node.test);
  const change = map(operator, node.change);
  return (push, task) => {
    const pushChanged = change(push, task);
    return (row) => (test(row, task.context) ? pushChanged(row) : push(row));
  };
}

/**
 * Wraps the test that chooses the rows to change or to delete. The test must not pass by accident:
 * `(row) => (row.id = 7)` returns 7, and would choose every row.
 */
function bindStrictTest(operator: Operator, f: RowFunction): Call {
  const test = operator.bind(f);
  return (row, context) => {
    const result = test(row, context);
    if (result === true || !result) return result;
    throw operator.error(
      'LISPING_E_JOB_SHAPE',
      `The test of ${operator.name}() returned ${describeValue(result)}, on ${showRow(row)}`,
      'Return true or false. To compare two values, write `===`, and not `=`.',
    );
  };
}

export function flatMap(operator: Operator, f: RowFunction): Step {
  const each = operator.bindEach(f);
  return (push, task) => (row) => each(row, task.context, push);
}

export function filter(operator: Operator, { f, isDelete }: FilterNode): Step {
  if (isDelete) return deleteWhere(operator, f);
  const createStep = specialize(String(f), (test: Call): Step => (push, { context }) => (row) => {
    if (test(row, context)) push(row);
  });
  return createStep(operator.bind(f));
}

function deleteWhere(operator: Operator, f: RowFunction): Step {
  const isDeleted = bindStrictTest(operator, f);
  return (push, { context }) =>
    (row) => {
      if (!isDeleted(row, context)) push(row);
    };
}

/**
 * The step of `sample()`. Whether it keeps a row depends only on the seed and on the key, encoded
 * as for a join.
 */
export function keyFilter(operator: Operator, { key, fraction, seed }: KeyFilterNode): Step {
  const keyOf = keyGetterOf(operator, key);
  const encodeKey = createKeyEncoder(operator);
  const isChosen = (row: unknown): boolean =>
    hashText(seed + SEPARATOR + textOf(encodeKey(keyOf(row)))) >>> 0 < fraction * 2 ** 32;
  return (push) => (row) => {
    if (isChosen(row)) push(row);
  };
}

/**
 * Returns the step that copies the part of each row that `projection` selects, as storing and
 * reading it would.
 */
export function copy(projection: Projection): Step {
  return (push) => (row) => push(copyRow(row, projection));
}
