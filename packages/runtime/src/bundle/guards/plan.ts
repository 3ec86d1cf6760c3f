// Decides which guards a piece of code gets, and writes their definitions and their calls.
import { parse, type AnyNode } from 'acorn';
import type { Program } from 'estree';
import { GUARD_PREFIX, type DefinedNames } from '@lisping/runtime/host';
import { resolveVariables } from '../analysis/script.ts';
import { nullOnError } from '../cache-directory.ts';
import { PARSER_OPTIONS, type Edit } from '../code-edits.ts';
import { CLOSURE_DEFINITION, registerClosures, type Wrapping } from './closures.ts';
import { findDeclaredNames, readTypeScriptFiles } from './declared-names.ts';
import { ALLOW_MARK, nameGuard, writeGuard } from '../guard-kinds.ts';
import type { Locator } from './locator.ts';
import { findOperators } from './operators.ts';
import { findReads, listDefinedNames } from './reads.ts';
import { Tree } from './tree.ts';

export interface GuardPlan {
  /** Turn expressions into calls of guards, and mark the excused ones. */
  readonly edits: readonly Edit[];
  /** The names of the guards. */
  readonly names: readonly string[];
  /** The declarators of the guards and their sites. They use the variable `HOOK`. */
  readonly definitions: readonly string[];
  readonly defined: DefinedNames;
  /** The files whose types the guards depend on. A bundle may lack some of them. */
  readonly typeFiles: readonly string[];
}

/**
 * Returns null for a syntax error, which the evaluation of the code will report, and for code that
 * is nested too deeply for acorn or eslint-scope, which both recurse.
 */
export function planGuards(
  code: string,
  { paths, locate }: Locator,
  isBundle = false,
): GuardPlan | null {
  const parsed = nullOnError(() => {
    const program = parse(code, PARSER_OPTIONS);
    // The cast is safe, since acorn's types and ESTree's describe the same tree.
    return { program, ...resolveVariables(program as Program, true) };
  });
  if (parsed === null) return null;
  const tree = new Tree(code, parsed.program, parsed.variables);
  const own = tree.nodes.filter(({ start }) => locate(start) !== undefined);
  const defined = listDefinedNames(tree, own);
  const typeFiles: string[] = [];
  const reads = findReads(tree, own, defined, (names) => {
    const texts = readTypeScriptFiles(paths);
    typeFiles.push(...texts.keys());
    return findDeclaredNames(texts.values(), names);
  }).filter(({ node }) => !locate(node.start)?.allowed?.includes('LISPING_W_MISSING_COLUMN'));

  const wrapped = own.flatMap((node): Wrapping | [] => {
    const allowed = isMarked(tree, node) ? locate(node.start)?.allowed : undefined;
    if (allowed === undefined) return [];
    return { node, opening: ` /*${ALLOW_MARK} ${allowed.join(' ')}*/`, closing: '' };
  });
  const names: string[] = [];
  const uses = new Map<string, number>();
  const definitions: string[] = [];
  for (const { node, kind, site, edits } of [...findOperators(tree, own), ...reads]) {
    const { file = '', line = 0, column = 0, allowed } = locate(node.start) ?? {};
    const property = 'name' in site ? site.name : undefined;
    const position = `${line}_${column}`;
    const plain = nameGuard(kind, position, property);
    const earlier = uses.get(plain) ?? 0;
    uses.set(plain, earlier + 1);
    const name = earlier === 0 ? plain : nameGuard(kind, `${position}_${earlier}`, property);
    const siteName = `${GUARD_PREFIX}site${names.length}`;
    names.push(name);
    definitions.push(
      `${siteName}=${JSON.stringify({ place: `${file}:${line}`, allowed, ...site })}`,
      writeGuard(kind, name, siteName, property),
    );
    wrapped.push({ node, opening: ` ${name}(`, closing: ')', edits });
  }
  const closures = isBundle ? registerClosures(tree, parsed.scopes.scopes, locate) : [];
  if (closures.length > 0) definitions.push(CLOSURE_DEFINITION);
  return { edits: listEdits([...closures, ...wrapped]), names, definitions, defined, typeFiles };
}

function listEdits(wrapped: Wrapping[]): Edit[] {
  // Of two expressions that start at one offset, the outer opens first. Of two that end at one,
  // it closes last.
  wrapped.sort((a, b) => a.node.start - b.node.start || b.node.end - a.node.end);
  const closings = wrapped.map(({ node: { end }, closing }) => ({
    start: end,
    end,
    text: closing,
  }));
  const openings = wrapped.flatMap(({ node: { start }, opening, edits = [] }) => [
    { start, end: start, text: opening, takesMapping: true },
    ...edits,
  ]);
  return [...closings.toReversed().filter(({ text }) => text !== ''), ...openings];
}

/** Returns true for the nodes at which the analysis of functions looks for a mark. */
function isMarked(tree: Tree, node: AnyNode): boolean {
  if (node.type !== 'Identifier') return /^(Binary|Call|Member)Expression$/.test(node.type);
  return tree.variables.has(node);
}
