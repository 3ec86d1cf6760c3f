// Parses JavaScript, and resolves each identifier to its variable.
import { parse } from 'acorn';
import { analyze, type Scope, type ScopeManager, type Variable } from 'eslint-scope';
import type { Function as FunctionNode, Node, Program } from 'estree';

export interface Script {
  readonly scopes: ScopeManager;
  /** The variable of each identifier. A global variable has no entry. */
  readonly variables: ReadonlyMap<object, Variable>;
}

export interface SourceFunction {
  readonly node: FunctionNode;
  readonly script: Script;
}

/** Returns undefined for a syntax error. */
export function parseScript(source: string, isModule: boolean): Script | undefined {
  const program = parseProgram(source, isModule);
  if (program === undefined) return undefined;
  // The library resolves nothing near `eval` or at the top of a classic script. bindings.ts checks both cases.
  const scopes = analyze(program, {
    ecmaVersion: 2026,
    sourceType: isModule ? 'module' : 'commonjs',
    ignoreEval: true,
    fallback: 'iteration',
  });
  const variables = new Map<object, Variable>();
  for (const variable of scopes.scopes.flatMap((scope) => scope.variables)) {
    for (const identifier of variable.identifiers) variables.set(identifier, variable);
  }
  for (const { identifier, resolved } of scopes.scopes.flatMap((scope) => scope.references)) {
    if (resolved !== null) variables.set(identifier, resolved);
  }
  return { scopes, variables };
}

function parseProgram(source: string, isModule: boolean): Program | undefined {
  try {
    // acorn has its own types for the same tree. A function's text may be out of its context.
    return parse(source, {
      ecmaVersion: 'latest',
      sourceType: isModule ? 'module' : 'commonjs',
      ranges: true,
      allowImportExportEverywhere: true,
      allowSuperOutsideMethod: true,
      checkPrivateFields: false,
    }) as Program;
  } catch {
    return undefined;
  }
}

/** Returns the source of a function, even if it overrides `toString`. */
export function textOf(f: object): string {
  return Function.prototype.toString.call(f);
}

/** Parses a function without its surroundings. Returns undefined for a class, a proxy, or a native or bound function. */
export function parseFunction(f: object): SourceFunction | undefined {
  const text = textOf(f);
  const parseBetween = (before: string, after: string): SourceFunction | undefined => {
    const script = parseScript(before + text + after, false);
    return script && functionAt(script, before.length, before.length + text.length);
  };
  return parseBetween('(', ')') ?? parseBetween('({', '})');
}

/** Returns the function whose text has this range. The node of a method starts after its name. */
export function functionAt(script: Script, start: number, end: number): SourceFunction | undefined {
  const node = script.scopes.scopes
    .map((scope): Node => scope.block)
    .filter(isFunction)
    .find(({ range }) => range !== undefined && range[0] >= start && range[1] === end);
  return node && { node, script };
}

export function isFunction(node: Node): node is FunctionNode {
  return (
    node.type === 'ArrowFunctionExpression' ||
    node.type === 'FunctionExpression' ||
    node.type === 'FunctionDeclaration'
  );
}

export function childrenOf(node: Node): Node[] {
  return Object.values(node).flat().filter(isNode);
}

function isNode(value: unknown): value is Node {
  return typeof value === 'object' && value !== null && 'type' in value;
}

/** Returns true if `scope`, or a scope inside it, passes the test. */
export function someScope(scope: Scope, test: (scope: Scope) => boolean): boolean {
  return test(scope) || scope.childScopes.some((child) => someScope(child, test));
}
