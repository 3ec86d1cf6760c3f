// Finds the columns that a function takes out of its row and never uses. A projection lists the
// columns that are read, so it cannot say "all but these" for `({ delivery, ...change }) => change`.
import type { Node, Pattern } from 'estree';
import { isOpaque } from './bindings.ts';
import { childrenOf, parseFunction, type SourceFunction } from './script.ts';
import { nameOf } from './syntax.ts';

/** Implements `SourceAnalyzer.discardedColumnsOf`. */
export function discardedColumnsOf(f: object, at: number): string[] {
  const parsed = parseFunction(f);
  if (parsed === undefined || isOpaque(parsed)) return [];
  const pattern = findPattern(parsed, at);
  if (pattern?.type !== 'ObjectPattern') return [];
  const properties = pattern.properties.filter((each) => each.type === 'Property');
  // A computed name, or a second mention of a name, may read the column after all.
  if (properties.some((each) => nameOf(each) === undefined)) return [];
  const isUnused = ({ value }: (typeof properties)[number]): boolean =>
    value.type === 'Identifier' && countReads(parsed, value) === 0;
  const used = new Set(properties.filter((each) => !isUnused(each)).map(nameOf));
  return properties.map((each) => String(nameOf(each))).filter((name) => !used.has(name));
}

/**
 * Returns the pattern that takes the argument apart. It is the parameter itself, or the target of
 * the parameter's only use, as in `const { a, ...rest } = row`.
 */
function findPattern(parsed: SourceFunction, at: number): Pattern | undefined {
  const { params, body } = parsed.node;
  const parameter = params[at];
  if (parameter?.type !== 'Identifier') return parameter;
  if (countReads(parsed, parameter) !== 1) return undefined;
  const { variables } = parsed.script;
  const search = (node: Node): Pattern[] => {
    const isOfParameter =
      node.type === 'VariableDeclarator' &&
      node.init?.type === 'Identifier' &&
      variables.get(node.init) === variables.get(parameter);
    return isOfParameter ? [node.id] : childrenOf(node).flatMap(search);
  };
  return search(body)[0];
}

function countReads({ script }: SourceFunction, identifier: Node): number | undefined {
  return script.variables.get(identifier)?.references.filter((each) => each.isRead()).length;
}
