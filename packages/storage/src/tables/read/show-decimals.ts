// Spells the decimals of a table's rows as `lisping head` shows those of a file. A `Decimal` has no
// scale, so only its column can tell that 12.5 is `12.50`.
import { isDecimal, type TableColumn } from '@lisping/core';
import { isRow } from '@lisping/core/formats';
import { parseScalar } from '@lisping/core/formats/tables';

/** Replaces each decimal of a row or a struct with its text, at any depth. */
export function showDecimals(
  row: Readonly<Record<string, unknown>>,
  columns: readonly TableColumn[],
): Record<string, unknown> {
  const shown = columns.filter(({ name }) => Object.hasOwn(row, name));
  return Object.fromEntries(
    shown.map((column) => [column.name, showValue(row[column.name], column)]),
  );
}

function showValue(value: unknown, { name, type, children = [] }: TableColumn): unknown {
  if (isDecimal(value)) return parseScalar(type, name)?.type.toText(value, name) ?? value;
  if (type === 'struct' && isRow(value)) return showDecimals(value, children);
  const [item] = children;
  if (item === undefined || !Array.isArray(value)) return value;
  if (type === 'list') return value.map((each) => showValue(each, item));
  return value.map((pair: readonly unknown[]) =>
    children.map((child, at) => showValue(pair[at], child)),
  );
}
