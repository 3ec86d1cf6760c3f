// Tells whether a source file drops the result of a method call, as the statement
// `sales.expect(…);` does, or `const checked = sales.expect(…)` if nothing uses `checked`.
//
// It reads the user's own file, because the bundle no longer shows which variables were exported.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { SourceRef } from '@lisping/core';
import type * as Esbuild from 'esbuild';
import type { Node } from 'estree';
import { childrenOf, parseScript, type Script } from './script.ts';

/** Prefixes the method's name, so that the call can be found after the types have been removed. */
const MARK = 'lisping$marked$';

/** Implements `SourceAnalyzer.isResultDropped`. */
export function isResultDropped({ file, line, column }: SourceRef): boolean {
  const lines = readFileSync(file, 'utf8')
    .replace(/^\uFEFF/, '')
    .split('\n');
  const text = lines[line - 1] ?? '';
  lines[line - 1] = text.slice(0, column - 1) + MARK + text.slice(column - 1);
  // Few programs have an unused expectation, so the others do not load the compiler here.
  const { transformSync } = createRequire(import.meta.url)('esbuild') as typeof Esbuild;
  const loader = file.endsWith('x') ? 'tsx' : 'ts';
  const script = parseScript(transformSync(lines.join('\n'), { loader }).code, true);
  const program = script?.scopes.globalScope?.block;
  const ancestors = program && findMark(program);
  return script !== undefined && ancestors !== undefined && dropsValue(ancestors, script);
}

/** Returns the marked name and the nodes around it, innermost first. */
function findMark(node: Node): Node[] | undefined {
  if (node.type === 'Identifier' && node.name.startsWith(MARK)) return [node];
  for (const child of childrenOf(node)) {
    const inner = findMark(child);
    if (inner !== undefined) return [...inner, node];
  }
  return undefined;
}

function dropsValue([, value, ...outer]: readonly Node[], script: Script): boolean {
  const [parent, , owner] = outer;
  if (value === undefined || parent === undefined) return false;
  // The value of a longer chain, such as `sales.expect(…).filter(…)`, stands for the call's.
  const continuesChain =
    (parent.type === 'CallExpression' && parent.callee === value) ||
    (parent.type === 'MemberExpression' && parent.object === value);
  if (continuesChain) return dropsValue([value, ...outer], script);
  if (parent.type === 'ExpressionStatement') return true;
  if (parent.type !== 'VariableDeclarator') return false;
  const references = script.variables.get(parent.id)?.references;
  const isUnread = references?.every((each) => !each.isRead()) === true;
  return isUnread && owner?.type !== 'ExportNamedDeclaration';
}
