// Adjusts the calls with which esbuild's `keepNames` gives functions the names of their source.
//
// esbuild writes `const f = __name(() => 1, "f")` even if it has not renamed `f`. The call takes far longer than creating
// the function, which a job may do for each row. So this module reduces it to `const f = (() => 1)`, which JavaScript
// names by itself. Removed text becomes spaces, so that the source map still applies.
import type { AnyNode } from 'acorn';

const HELPER = /\b__name ?= ?\(target, ?value\) ?=> ?__defProp\(target, ?"name"/;

/** A call `__name(target, "name")`. */
interface Naming {
  readonly call: AnyNode;
  readonly target: AnyNode;
  readonly name: string;
}

type Range = readonly [start: number, end: number];

/** Removes the calls that change no name, and names the renamed top-level functions before any code runs. */
export async function adjustKeptNames(code: string): Promise<string> {
  const program = HELPER.test(code) ? await parseModule(code) : undefined;
  if (program === undefined) return code;
  const removed: Range[] = [];
  let hoisted = '';
  const pending = [program];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    const redundant = findRedundantNaming(node);
    if (redundant !== undefined) {
      const { call, target } = redundant;
      removed.push([call.start, call.start + '__name'.length], [target.end, call.end - 1]);
    }
    const children = Object.values(node).flat().filter(isNode);
    for (const [index, child] of children.entries()) {
      pending.push(child);
      if (child.type !== 'FunctionDeclaration') continue;
      // esbuild names a declared function in the next statement, although earlier statements can use the function.
      const next = children[index + 1];
      const naming = next?.type === 'ExpressionStatement' ? asNaming(next.expression) : undefined;
      if (naming?.target.type !== 'Identifier' || naming.target.name !== child.id?.name) continue;
      if (naming.name === child.id.name) removed.push([naming.call.start, naming.call.end]);
      else if (node === program)
        hoisted += `Object.defineProperty(${child.id.name}, "name", { value: "${naming.name}" });`;
    }
  }
  // The first line is the banner or a helper of esbuild, which have no source positions.
  return hoisted + blank(code, removed);
}

async function parseModule(code: string): Promise<AnyNode | undefined> {
  const { parse } = await import('acorn');
  try {
    return parse(code, { ecmaVersion: 'latest', sourceType: 'module', preserveParens: true });
  } catch {
    return undefined; // The calls stay. If the syntax is really invalid, the evaluation reports it.
  }
}

/** Returns the call in `f = __name(() => 1, "f")` or `{ f: __name(() => 1, "f") }`. */
function findRedundantNaming(node: AnyNode): Naming | undefined {
  const [key, value] = splitBinding(node);
  const naming = asNaming(value);
  if (naming === undefined) return undefined;
  const { target, name } = naming;
  const isSameKey = key?.type === 'Identifier' ? key.name === name : asString(key) === name;
  return isAnonymousFunction(target) && isSameKey ? naming : undefined;
}

function isAnonymousFunction(node: AnyNode): boolean {
  if (node.type === 'ParenthesizedExpression') return isAnonymousFunction(node.expression);
  return (
    node.type === 'ArrowFunctionExpression' || (node.type === 'FunctionExpression' && !node.id)
  );
}

type OptionalNode = AnyNode | null | undefined;

/** Returns the two sides of syntax in which JavaScript names an anonymous function. */
function splitBinding(node: AnyNode): [key?: OptionalNode, value?: OptionalNode] {
  if (node.type === 'VariableDeclarator') return [node.id, node.init];
  if (node.type === 'AssignmentPattern' || node.type === 'AssignmentExpression')
    return [node.left, node.right];
  const isProperty = node.type === 'Property' || node.type === 'PropertyDefinition';
  return isProperty && !node.computed ? [node.key, node.value] : [];
}

function asNaming(call: OptionalNode): Naming | undefined {
  if (call?.type !== 'CallExpression') return undefined;
  if (call.callee.type !== 'Identifier' || call.callee.name !== '__name') return undefined;
  const [target, literal] = call.arguments;
  const name = asString(literal);
  return target === undefined || name === undefined ? undefined : { call, target, name };
}

function asString(node: OptionalNode): string | undefined {
  return node?.type === 'Literal' && typeof node.value === 'string' ? node.value : undefined;
}

function isNode(value: unknown): value is AnyNode {
  return typeof value === 'object' && value !== null && 'type' in value;
}

function blank(code: string, ranges: readonly Range[]): string {
  let result = '';
  for (const [start, end] of ranges.toSorted(([a], [b]) => a - b)) {
    result += code.slice(result.length, start) + code.slice(start, end).replaceAll(/[^\n]/g, ' ');
  }
  return result + code.slice(result.length);
}
