// Lets a host read the variables that the user's functions capture (host/guards/closures.ts).
//
//   rows.filter((row) => row.id === wanted)
//   rows.filter(closure((row) => row.id === wanted, listener ?? (() => ({ "3_7": wanted }))))
//
// A variable's key is the place of its declaration. In a task there is a listener, so a function
// that is created for each row is not registered.
import type { AnyNode } from 'acorn';
import type { Scope, Variable } from 'eslint-scope';
import type { Edit } from '../code-edits.ts';
import { HOOK, nameGuard } from '../guard-kinds.ts';
import type { Locator } from './locator.ts';
import type { Tree } from './tree.ts';

const REGISTER = nameGuard('closure', '0');

export const CLOSURE_DEFINITION: string = `${REGISTER}=(f,read)=>{if(typeof read==="function")${HOOK}.closures.set(f,read);return f}`;

/** Text around a node. */
export interface Wrapping {
  readonly node: AnyNode;
  readonly opening: string;
  readonly closing: string;
  readonly edits?: readonly Edit[];
}

/** The parents below which a function has no name that a call around it could take away. */
const ANONYMOUS_PLACES = /^(Call|Conditional|Array|ArrowFunction)Expression$|^ReturnStatement$/;

export function registerClosures(
  tree: Tree,
  scopes: readonly Scope[],
  locate: Locator['locate'],
): Wrapping[] {
  const describe = (variable: Variable | null): string[] => {
    const place = locate(variable?.identifiers[0]?.range?.[0] ?? -1);
    if (!variable || !place || variable.defs[0]?.type === 'ImportBinding') return [];
    return [`"${place.line}_${place.column}":${variable.name}`];
  };
  return scopes.flatMap(({ type, block, through }): Wrapping | [] => {
    const f = block as AnyNode; // acorn has made the node
    if (type !== 'function' || locate(f.start) === undefined) return [];
    // A named function expression sees its own name, which the code around it does not.
    const outer = through
      .map(({ resolved }) => resolved)
      .filter((each) => each?.scope.block !== block);
    const captured = [...new Set(outer)].flatMap(describe);
    if (captured.length === 0) return [];
    const closing = `,${HOOK}.guards.listener??(()=>({${captured.join()}})))`;
    const named = findDeclaration(tree, f);
    if (named !== undefined)
      return {
        node: named.statement,
        opening: '',
        closing: `;${REGISTER}(${named.name}${closing};`,
      };
    // A function takes its name from its property, so it stays the value of one.
    const key = findKey(tree, f);
    if (key !== undefined)
      return { node: f, opening: ` ${REGISTER}(({${key}:`, closing: `})[${key}]${closing}` };
    const isAnonymous = ANONYMOUS_PLACES.test(tree.parentOf(f)?.type ?? '');
    return isAnonymous ? { node: f, opening: ` ${REGISTER}(`, closing } : [];
  });
}

/** Returns the variable that a statement of a block declares for a function. */
function findDeclaration(tree: Tree, f: AnyNode): { name: string; statement: AnyNode } | undefined {
  const holder = f.type === 'FunctionDeclaration' ? f : tree.parentOf(f);
  if (holder !== f && holder?.type !== 'VariableDeclarator') return undefined;
  const statement = holder === f ? f : tree.parentOf(holder)!;
  const isInBlock = /^(Program|BlockStatement)$/.test(tree.parentOf(statement)?.type ?? '');
  const id = 'id' in holder ? holder.id : undefined;
  return isInBlock && id?.type === 'Identifier' ? { name: id.name, statement } : undefined;
}

/** Returns the `"name"` of `{ name: () => … }`, as a literal. */
function findKey(tree: Tree, f: AnyNode): string | undefined {
  const property = tree.parentOf(f);
  if (property?.type !== 'Property' || property.kind !== 'init') return undefined;
  const { key, method, computed } = property;
  const name = key.type === 'Identifier' ? key.name : key.type === 'Literal' && key.value;
  // The name `__proto__` would set a prototype, and others may hold a line separator.
  const isPlain =
    !method && !computed && typeof name === 'string' && /^(?!__proto__$)[\w$]+$/.test(name);
  return isPlain ? `"${name}"` : undefined;
}
