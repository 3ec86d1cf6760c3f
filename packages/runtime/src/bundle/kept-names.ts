// Adjusts the calls with which esbuild's `keepNames` gives functions the names of their source.
//
// Such a call takes far longer than creating the function, which a job may do for each row. For a
// declared function it also comes too late, since earlier statements can use the function. So this
// module rewrites the calls:
//
//   f = __name(() => 1, "f")                     f = (() => 1)
//   f2 = __name(() => 1, "f")                    f2 = ({ "f": (() => 1) })["f"]
//   use(f); function f() {} __name(f, "f")       use(f); function f() {}
//   use(f2); function f2() {} __name(f2, "f")    Object.defineProperty(f2, "name", …); use(f2); function f2() {}
//
// We need `keepNames` because a bundler renames whatever collides in its one scope, and a job may
// use a function's `name` as a key. A renamed declaration still pays for a call each time that it
// is created.
import type { AnyNode } from 'acorn';
import { applyEdits, isNode, parseModule, type Edit, type GeneratedCode } from './code-edits.ts';

const HELPER = /\b__name ?= ?\(target, ?value\) ?=> ?__defProp\(target, ?"name"/;

/** A call `__name(target, "name")`. */
interface Naming {
  readonly call: AnyNode;
  readonly target: AnyNode;
  readonly name: string;
}

/**
 * The functions that a scope declares. Each variable maps to the edits that give its function a
 * name.
 */
type Scope = ReadonlyMap<string, (name: string) => Edit[]>;

/**
 * Gives each function its name before any code can read the name, and without a call where that is
 * possible.
 */
export async function adjustKeptNames(generated: GeneratedCode): Promise<GeneratedCode> {
  const program = HELPER.test(generated.code) ? await parseModule(generated.code) : undefined;
  if (program === undefined) return generated;
  const edits: Edit[] = [];
  for (const { node, scopes } of walk(program)) {
    edits.push(...rewriteBinding(node), ...rewriteStatement(node, scopes));
  }
  return applyEdits(generated, edits);
}

interface Visit {
  readonly node: AnyNode;
  /** The scopes around the node, innermost first. */
  readonly scopes: readonly Scope[];
}

/** Yields all nodes. It does not recurse, since generated code can be deeply nested. */
function* walk(program: AnyNode): Generator<Visit> {
  const pending: Visit[] = [{ node: program, scopes: [] }];
  for (let visit = pending.pop(); visit !== undefined; visit = pending.pop()) {
    yield visit;
    const scope = findDeclaredFunctions(visit.node);
    const scopes = scope === undefined ? visit.scopes : [scope, ...visit.scopes];
    for (const node of Object.values(visit.node).flat().filter(isNode))
      pending.push({ node, scopes });
  }
}

function findDeclaredFunctions(node: AnyNode): Scope | undefined {
  const lists = listStatements(node);
  if (lists.length === 0) return undefined;
  // A directive such as "use strict" must stay at the start.
  const starts = lists.flatMap(
    (list) => list.find((statement) => !('directive' in statement)) ?? [],
  );
  const scope = new Map<string, (name: string) => Edit[]>();
  for (const statement of lists.flat()) {
    const declaration = 'declaration' in statement ? statement.declaration : statement;
    if (declaration?.type === 'FunctionDeclaration' && declaration.id) {
      const variable = declaration.id.name;
      scope.set(variable, (name) => starts.flatMap((start) => nameBefore(start, variable, name)));
    } else if (declaration?.type === 'VariableDeclaration') {
      // esbuild turns a function that a block declares into `let f2 = function () {}` at the
      // block's start.
      for (const { id, init } of declaration.declarations) {
        if (id.type === 'Identifier' && init && isAnonymousFunction(init))
          scope.set(id.name, (name) => nameByProperty(init, name));
      }
    }
  }
  return scope;
}

/** Returns the statements of a scope, as one list for each place where execution can enter it. */
function listStatements(node: AnyNode): AnyNode[][] {
  if (node.type === 'SwitchStatement') return node.cases.map(({ consequent }) => consequent);
  return 'body' in node && Array.isArray(node.body) ? [node.body] : [];
}

/**
 * Rewrites the statement `__name(f2, "f")`. In a lazily loaded module, an outer scope declares the
 * function.
 */
function rewriteStatement(node: AnyNode, scopes: readonly Scope[]): Edit[] {
  const naming = node.type === 'ExpressionStatement' ? asNaming(node.expression) : undefined;
  if (naming?.target.type !== 'Identifier') return [];
  const { call, name } = naming;
  const variable = naming.target.name;
  const giveName = scopes.find((scope) => scope.has(variable))?.get(variable);
  if (giveName === undefined) return [];
  return [remove(call.start, call.end), ...(name === variable ? [] : giveName(name))];
}

/** Rewrites the call in `f = __name(() => 1, "f")` or `{ f: __name(() => 1, "f") }`. */
function rewriteBinding(node: AnyNode): Edit[] {
  const [key, value] = splitBinding(node);
  const naming = asNaming(value);
  if (naming === undefined || !isAnonymousFunction(naming.target)) return [];
  const { call, target, name } = naming;
  const implicitName = key?.type === 'Identifier' ? key.name : asString(key);
  return [
    remove(call.start, call.start + '__name'.length),
    remove(target.end, call.end - 1),
    ...(name === implicitName ? [] : nameByProperty(call, name)),
  ];
}

function nameBefore(statement: AnyNode, variable: string, name: string): Edit[] {
  return [
    insert(
      statement.start,
      `Object.defineProperty(${variable},"name",{value:${JSON.stringify(name)}});`,
    ),
  ];
}

/** Makes an anonymous function the value of a property, after which JavaScript names it. */
function nameByProperty({ start, end }: AnyNode, name: string): Edit[] {
  const literal = JSON.stringify(name);
  // The plain key would set the prototype.
  const key = name === '__proto__' ? `[${literal}]` : literal;
  return [insert(start, `({${key}:`), insert(end, `})[${literal}]`)];
}

function insert(start: number, text: string): Edit {
  return { start, end: start, text };
}

function remove(start: number, end: number): Edit {
  return { start, end, text: '' };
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
