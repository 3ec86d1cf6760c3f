// Finds the columns that the result of a user's function can have. After a `map`, they show a
// misspelled column, and give a CSV output its header.
//
// For example, `([sale, shop]) => ({ ...sale, town: shop.town })` names `town`, and copies the
// columns of the part ['0']. Only an object literal or a part of the row is certain.
import type { ResultColumns } from '@lisping/core';
import type { Node } from 'estree';
import { isOpaque } from './bindings.ts';
import { RowParts } from './row-parts.ts';
import { assignsProperty, bindAndListResults } from './origins.ts';
import { parseFunction } from './script.ts';
import { nameOf } from './syntax.ts';

/** Implements `SourceAnalyzer.resultColumnsOf`. */
export function resultColumnsOf(f: object): ResultColumns | undefined {
  const parsed = parseFunction(f);
  if (parsed === undefined || isOpaque(parsed) || assignsProperty(parsed.node.body))
    return undefined;
  const { params, body } = parsed.node;
  const parts = new RowParts(parsed.script);
  if (params[0] !== undefined) parts.bind(params[0], []);
  const columns: ResultColumns[number][] = [];

  /** Adds the columns of a value, and returns false if they are not known. */
  const add = (node: Node): boolean => {
    if (node.type === 'ConditionalExpression') return add(node.consequent) && add(node.alternate);
    if (node.type === 'ObjectExpression') return node.properties.every(add);
    if (node.type === 'SpreadElement') {
      // `...(isBig && { big: true })` adds either those columns or none.
      const { argument } = node;
      const isOptional = argument.type === 'LogicalExpression' && argument.operator === '&&';
      return add(isOptional ? argument.right : argument);
    }
    if (node.type === 'Property') {
      const name = nameOf(node);
      if (name === undefined) return false;
      columns.push(name);
      return true;
    }
    const path = parts.pathOf(node);
    if (path !== undefined) columns.push(path);
    return path !== undefined;
  };
  const results = body.type === 'BlockStatement' ? bindAndListResults(body, parts) : [body];
  return results.length > 0 && results.every(add) ? columns : undefined;
}
