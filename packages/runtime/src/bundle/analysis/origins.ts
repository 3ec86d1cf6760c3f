// Finds where a part of the result of a user's function comes from, so that the warnings about
// comparisons can follow a column through a `map`.
//
// For example, take `([sale, offer]) => ({ ...sale, last: offer?.last ?? null, on: day(sale.at)
// })`. Its `last` is a copy of the part ['1', 'last'] of the row, its `at` is a copy of ['0',
// 'at'], and its `on` is a result of `day()`. Any doubtful value is `unknown`, to avoid false
// warnings.
import type { ValueOrigin } from '@lisping/core';
import type { Node, ObjectExpression } from 'estree';
import { createConstantOf, exampleOf } from './known-values.ts';
import { RowParts } from './row-parts.ts';
import { readsIn } from './row-reads.ts';
import { childrenOf, isFunction, parseFunction, type Script } from './script.ts';
import { nameOf } from './syntax.ts';

type Path = readonly string[];

/** The part at `path` of the value of an expression. */
interface Source {
  readonly node: Node;
  readonly path: Path;
}

export const UNKNOWN_ORIGIN: ValueOrigin = { kind: 'unknown' };

/** Implements `SourceAnalyzer.originsOf`. */
export function originsOf(f: object, path: Path): ValueOrigin[] {
  const parsed = parseFunction(f);
  const row = parsed?.node.params[0];
  if (parsed === undefined || row === undefined) return [UNKNOWN_ORIGIN];
  const {
    node: { body },
    script,
  } = parsed;
  if (assignsProperty(body)) return [UNKNOWN_ORIGIN];
  const parts = new RowParts(script);
  parts.bind(row, []);
  const results = body.type === 'BlockStatement' ? bindAndListResults(body, parts) : [body];
  const constantOf = createConstantOf(f, script);

  const originOf = ({ node, path: within }: Source): ValueOrigin | [] => {
    const rest = isReadOnce(node, script) ? parts.restOf(node) : undefined;
    const [name] = within;
    if (name !== undefined && rest?.omitted.includes(name) === true) return [];
    const part = parts.pathOf(node) ?? rest?.path;
    if (part !== undefined) {
      const copied = [...part, ...within];
      return mayBeReplaced(f, copied) ? UNKNOWN_ORIGIN : { kind: 'part', path: copied };
    }
    const { value, call } = exampleOf(node, constantOf);
    if (call === undefined || within.length > 0) return UNKNOWN_ORIGIN;
    return { kind: 'call', example: value };
  };
  return results.flatMap((node) => listSources({ node, path }, script)).flatMap(originOf);
}

/** After a call such as `clean(row)`, the row may no longer hold the values that it came with. */
function mayBeReplaced(f: object, part: Path): boolean {
  return readsIn(f, 0).uncertain.some(
    (owner) => owner.length < part.length && owner.every((name, at) => name === part[at]),
  );
}

export function assignsProperty(node: Node): boolean {
  if (node.type === 'AssignmentExpression' && node.left.type === 'MemberExpression') return true;
  return childrenOf(node).some(assignsProperty);
}

/** Returns the expressions that a block returns, and adds its variables to `parts` on the way. */
export function bindAndListResults(node: Node, parts: RowParts): readonly Node[] {
  if (node.type === 'ReturnStatement') return childrenOf(node);
  if (isFunction(node)) return [];
  if (node.type === 'VariableDeclarator' && node.init) {
    const initial = parts.pathOf(node.init);
    if (initial !== undefined) parts.bind(node.id, initial);
  }
  return childrenOf(node).flatMap((child) => bindAndListResults(child, parts));
}

/**
 * Looks through branches, object literals and constants, and returns the expressions that can
 * supply the value. Null has every type, so it is left out.
 */
function listSources({ node, path }: Source, script: Script): Source[] {
  const inEach = (...nodes: Node[]): Source[] =>
    nodes.flatMap((each) => listSources({ node: each, path }, script));
  if (node.type === 'Literal' && node.raw === 'null') return [];
  if (node.type === 'ConditionalExpression') return inEach(node.consequent, node.alternate);
  if (node.type === 'LogicalExpression' && node.operator === '??')
    return inEach(node.left, node.right);
  if (node.type === 'ObjectExpression' && path.length > 0) return listInObject(node, path, script);
  // Only a whole value is followed through a constant, since a call could change an object's parts.
  const initial = path.length === 0 ? initialValueOf(node, script) : undefined;
  return initial === undefined ? [{ node, path }] : inEach(initial);
}

/**
 * Goes through the properties backward, since a property hides all earlier ones of its name. A
 * spread may lack the name, so the search continues after it.
 */
function listInObject({ properties }: ObjectExpression, path: Path, script: Script): Source[] {
  const sources: Source[] = [];
  for (const property of properties.toReversed()) {
    if (property.type === 'SpreadElement') {
      sources.push(...listSources({ node: property.argument, path }, script));
      continue;
    }
    const name = nameOf(property);
    // A computed name could be the wanted one. The property itself has an unknown origin.
    if (name === undefined) return [{ node: property, path }];
    if (name === path[0])
      return [...sources, ...listSources({ node: property.value, path: path.slice(1) }, script)];
  }
  return sources;
}

/** Returns `day(row.at)` for the name `on` after `const on = day(row.at)`. */
function initialValueOf(node: Node, script: Script): Node | undefined {
  const [definition] = script.variables.get(node)?.defs ?? [];
  if (definition?.type !== 'Variable' || definition.parent.kind !== 'const') return undefined;
  const { id, init } = definition.node;
  return id.type === 'Identifier' ? (init ?? undefined) : undefined;
}

/** A second use of an object, as in `clean(rest)`, could change its parts. */
function isReadOnce(node: Node, script: Script): boolean {
  return script.variables.get(node)?.references.filter((each) => each.isRead()).length === 1;
}
