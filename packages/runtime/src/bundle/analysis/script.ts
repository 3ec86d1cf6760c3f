// Parses JavaScript, and resolves each identifier to its variable.
import { GUARD_PREFIX } from '@lisping/runtime/host';
import { parse } from 'acorn';
import { analyze, type Scope, type ScopeManager, type Variable } from 'eslint-scope';
import type { Function as FunctionNode, Node, Program } from 'estree';
import { ALLOW_MARK, removeGuard } from '../guard-kinds.ts';

export interface Script {
  readonly source: string;
  /** The codes that a `lisping-allow` comment excuses, by the offset of each expression. */
  readonly allowed: ReadonlyMap<number | undefined, readonly string[]>;
  readonly scopes: ScopeManager;
  /** The variable of each identifier. A global variable has no entry. */
  readonly variables: ReadonlyMap<object, Variable>;
  /** The functions that end at each offset, outermost first. */
  readonly functionsByEnd: ReadonlyMap<number | undefined, readonly FunctionNode[]>;
}

/** The syntax tree of a function, and the parsed script in which its identifiers are resolved. */
export interface SourceFunction {
  readonly node: FunctionNode;
  readonly script: Script;
}

/** Parses a script and resolves its identifiers. Returns undefined for a syntax error. */
export function parseScript(source: string, isModule: boolean): Script | undefined {
  const program = parseProgram(source, isModule);
  if (program === undefined) return undefined;
  if (source.includes(GUARD_PREFIX)) removeGuards(program);
  const { scopes, variables } = resolveVariables(program, isModule);
  const functions = scopes.scopes.map(({ block }): Node => block).filter(isFunction);
  const functionsByEnd = Map.groupBy(functions, (node) => node.range?.[1]);
  const allowed = new Map(
    source.matchAll(MARKS).map((match) => [match.index + match[0].length, match[1]!.split(' ')]),
  );
  return { source, scopes, variables, functionsByEnd, allowed };
}

/** The marks before an expression. Those of the expressions that start with it are the same. */
const MARKS = new RegExp(String.raw`(?:/\*${ALLOW_MARK} ([\w ]+)\*/\s*)+`, 'g');

/** Returns the codes that a comment allows on the line of an expression. */
export function allowedAt({ allowed }: Script, { range }: Node): readonly string[] {
  return allowed.get(range?.[0]) ?? [];
}

export function resolveVariables(
  program: Program,
  isModule: boolean,
): Pick<Script, 'scopes' | 'variables'> {
  // By default, eslint-scope does not resolve identifiers in a scope with `eval` or at the top of a
  // classic script, since other code may change those variables. These options make it resolve them
  // anyway. In return, `bindings.ts` checks for `eval`, and `locator.ts` for global variables.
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
    // The source may be one function without its module or class, so the options allow
    // `import.meta`, `super` and private fields anywhere. The cast is safe, since acorn's types and
    // ESTree's describe the same tree.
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

/** Replaces each call of a guard by the expression that it stands for. */
function removeGuards(program: Program): void {
  const pending: object[] = [program];
  for (let parent = pending.pop(); parent !== undefined; parent = pending.pop()) {
    for (const [key, value] of Object.entries(parent)) {
      if (Array.isArray(value)) pending.push(value);
      if (!isNode(value)) continue;
      // The guard of an operand may hold another guard.
      const child = removeGuard(removeGuard(value));
      Reflect.set(parent, key, child);
      pending.push(child);
    }
  }
}

/** Returns the source of a function, even if it overrides `toString`. */
export function textOf(f: object): string {
  return Function.prototype.toString.call(f);
}

/**
 * Parses a function without its surroundings. Returns undefined for a class, a proxy, or a native
 * or bound function.
 */
export function parseFunction(f: object): SourceFunction | undefined {
  const text = textOf(f);
  if (!parsedFunctions.has(text)) {
    if (parsedFunctions.size === PARSED_FUNCTIONS_MAX) parsedFunctions.clear();
    parsedFunctions.set(text, parseFunctionText(text));
  }
  return parsedFunctions.get(text);
}

/**
 * The latest functions, by their text. Each task of `sim` and `check` compiles the program, and
 * asks about them again.
 */
const parsedFunctions = new Map<string, SourceFunction | undefined>();
const PARSED_FUNCTIONS_MAX = 1000;

function parseFunctionText(text: string): SourceFunction | undefined {
  const parseBetween = (before: string, after: string): SourceFunction | undefined => {
    const script = parseScript(before + text + after, false);
    return script && functionAt(script, before.length, before.length + text.length);
  };
  // The text of a method, such as `map(row) {}`, is not an expression, so it is parsed inside an
  // object literal.
  return parseBetween('(', ')') ?? parseBetween('({', '})');
}

/**
 * Returns the function whose text spans `start` to `end`. Only the end must match exactly, because
 * the text of a method includes its name, while its syntax node starts after the name.
 */
export function functionAt(script: Script, start: number, end: number): SourceFunction | undefined {
  const node = script.functionsByEnd.get(end)?.find(({ range }) => (range?.[0] ?? -1) >= start);
  return node && { node, script };
}

export function isFunction(node: Node): node is FunctionNode {
  return (
    node.type === 'ArrowFunctionExpression' ||
    node.type === 'FunctionExpression' ||
    node.type === 'FunctionDeclaration'
  );
}

/** Each question about a function walks its tree, and a loop may pass it to many operators. */
const knownChildren = new WeakMap<Node, readonly Node[]>();

export function childrenOf(node: Node): readonly Node[] {
  return knownChildren.getOrInsertComputed(node, () => Object.values(node).flat().filter(isNode));
}

function isNode(value: unknown): value is Node {
  return typeof value === 'object' && value !== null && 'type' in value;
}

/** Returns true if `scope`, or a scope inside it, passes the test. */
export function someScope(scope: Scope, test: (scope: Scope) => boolean): boolean {
  return test(scope) || scope.childScopes.some((child) => someScope(child, test));
}
