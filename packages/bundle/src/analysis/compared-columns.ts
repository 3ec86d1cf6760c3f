// Finds the columns that a filter only compares by order, tests for null, or reads a property of. For
// `(row) => row.day >= '2026-03-01' && row.shop === 'a'`, the result is `['day']`.
//
// A lake table records the minimum and maximum of a column in each file. To decide whether a file can be skipped,
// Lisping calls the filter with an object that stands for that whole range. An object can intercept `>=`, which
// converts it to a primitive, but not `===` or `typeof`. So this is safe only for the columns found here.
import type { Node } from 'estree';
import { isOpaque } from './bindings.ts';
import { nameOf } from './comparisons.ts';
import { childrenOf, parseFunction, type Script } from './script.ts';

const ORDERINGS = ['<', '<=', '>', '>='];
const EQUALITIES = ['===', '!==', '==', '!='];

/** An expression whose value is a column of the row. */
interface Use {
  readonly column: string;
  readonly value: Node;
}

/** Returns the columns of its first argument that `f` only compares. Implements `SourceAnalyzer.comparedColumnsOf`. */
export function comparedColumnsOf(f: object): string[] {
  const parsed = parseFunction(f);
  const row = parsed?.node.params[0];
  if (parsed === undefined || row === undefined || isOpaque(parsed)) return [];
  const parents = new Map<Node, Node>();
  const link = (node: Node): void => {
    for (const child of childrenOf(node)) {
      parents.set(child, node);
      link(child);
    }
  };
  link(parsed.node);
  const uses = findUses(row, parsed.script, parents) ?? [];
  const others = uses.filter(({ value }) => !isCompared(value, parents.get(value)));
  const columns = new Set(uses.map(({ column }) => column));
  return [...columns].filter((name) => others.every(({ column }) => column !== name));
}

/** Returns all uses of the parameter `row`, or null if one of them does not name a column. */
function findUses(row: Node, script: Script, parents: ReadonlyMap<Node, Node>): Use[] | null {
  const referencesTo = (name: Node): Node[] =>
    (script.variables.get(name)?.references ?? []).map(({ identifier }) => identifier as Node); // JSX is never parsed
  const uses: Use[] = [];
  if (row.type === 'Identifier') {
    for (const reference of referencesTo(row)) {
      const member = parents.get(reference);
      if (member?.type !== 'MemberExpression' || member.object !== reference) return null;
      const column = nameOf(member);
      if (column === undefined) return null;
      uses.push({ column, value: member });
    }
  } else if (row.type === 'ObjectPattern') {
    for (const property of row.properties) {
      if (property.type !== 'Property' || property.value.type !== 'Identifier') return null;
      const column = nameOf(property);
      if (column === undefined) return null;
      uses.push(...referencesTo(property.value).map((value) => ({ column, value })));
    }
  }
  return uses;
}

/** Returns true if `parent` compares `value` by order, tests it for null, or reads one of its properties. */
function isCompared(value: Node, parent: Node | undefined): boolean {
  if (parent?.type === 'MemberExpression') return parent.object === value;
  if (parent?.type !== 'BinaryExpression') return false;
  const other = parent.left === value ? parent.right : parent.left;
  const isNull = other.type === 'Literal' && other.raw === 'null';
  return ORDERINGS.includes(parent.operator) || (isNull && EQUALITIES.includes(parent.operator));
}
