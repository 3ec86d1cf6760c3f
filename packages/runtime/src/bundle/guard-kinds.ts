// The kinds of guards: the code of each, and the expression that it stands for.
//
// A guard is a small function for one place, such as `__lisping_lt_3_18(a, b)` for the `a < b` in
// line 3. V8 inlines it, and learns the types of that place alone, so two numbers cost no further
// test.
import { GUARD_PREFIX } from '@lisping/runtime/host';
import type { Expression, Node } from 'estree';

/** The word in a guard's name for each operator. */
export const BINARY = {
  '===': 'is',
  '!==': 'isnt',
  '==': 'eq',
  '!=': 'ne',
  '<': 'lt',
  '<=': 'le',
  '>': 'gt',
  '>=': 'ge',
  '-': 'minus',
  '*': 'times',
  '/': 'over',
} as const;

/**
 * `plus` is the unary operator. `operand` passes on the right side of an assignment such as `*=`.
 * `read` and `peek` are `.` and `?.`. `variable` wraps a use of a destructured variable.
 */
export type Kind =
  | (typeof BINARY)[keyof typeof BINARY]
  | 'plus'
  | 'operand'
  | 'includes'
  | 'indexOf'
  | 'read'
  | 'peek'
  | 'variable';

/** The variable that holds the functions of host/guards/hook.ts. */
export const HOOK: string = `${GUARD_PREFIX}hook`;

/**
 * Starts a comment before each expression of a line that a `lisping-allow` comment excuses. The
 * codes follow. The mark is part of a function's text, where the analysis of functions finds it.
 */
export const ALLOW_MARK: string = `${GUARD_PREFIX}allow`;

const NAME = new RegExp(String.raw`^${GUARD_PREFIX}([a-zA-Z]+)_[\d_]+(?:\$(.+))?$`);

/** The name depends only on the place, so a function has the same text in every bundle. */
export function nameGuard(kind: Kind | 'closure', position: string, property?: string): string {
  return `${GUARD_PREFIX}${kind}_${position}${property === undefined ? '' : `$${property}`}`;
}

/**
 * Two texts of one length are spelled alike if they agree in one character: the dash after the
 * year of a day, or the `T` or space after the day of a longer time.
 */
const ARE_SPELLED_ALIKE =
  'a.length>10?a.charCodeAt(10)===b.charCodeAt(10):a.length<7||a.charCodeAt(4)===b.charCodeAt(4)';
/** Every spelling of a time that Lisping writes has a dash at index 4. */
const ARE_NO_TIMES = 'a.length<7||b.length<7||a.charCodeAt(4)!==45&&b.charCodeAt(4)!==45';
/** The guard does not pass such operands to the host. */
const ARE_PLAIN_TEXTS = `typeof a==="string"&&typeof b==="string"&&(a.length===b.length?${ARE_SPELLED_ALIKE}:${ARE_NO_TIMES})`;

/** Returns the declaration of a guard. `site` is the variable that describes its place. */
export function writeGuard(kind: Kind, name: string, site: string, property = ''): string {
  const guard = (parameters: string, result: string, test: string, call: string): string =>
    `(${parameters})=>{const r=${result};if((${test})&&${HOOK}.guards.listener!==null)${HOOK}.${call};return r}`;
  const operation = `a${findOperator(kind) ?? ''}b`;
  // V8 inlines only so much code into a loop, so the test for two numbers is a function of its own.
  const binary = (test: string, call: string): string =>
    `${site}_slow=${guard('a,b', operation, test, call)},${name}=(a,b)=>typeof a==="number"&&typeof b==="number"?${operation}:${site}_slow(a,b)`;
  const isWatched = `${site}.foundBy!==${HOOK}.guards.listener`;
  switch (kind) {
    case 'is':
    case 'eq':
      return binary(`!r&&!(${ARE_PLAIN_TEXTS})`, `judgeUnequal(${site},a,b)`);
    case 'isnt':
    case 'ne':
      return binary(`r&&!(${ARE_PLAIN_TEXTS})`, `judgeUnequal(${site},a,b)`);
    case 'lt':
    case 'le':
    case 'gt':
    case 'ge':
      return binary(`!(${ARE_PLAIN_TEXTS})`, `judgeOrdered(${site},a,b,r)`);
    case 'minus':
    case 'times':
    case 'over':
      return binary('r!==r||a===null||b===null', `judgeComputed(${site},a,b)`);
    case 'plus':
      return `${name}=${guard('a', '+a', 'r!==r', `judgeComputed(${site},a)`)}`;
    case 'operand':
      return `${name}=${guard('a', 'a', 'typeof a!=="number"', `judgeComputed(${site},a)`)}`;
    case 'includes':
    case 'indexOf':
      return `${name}=${guard('value,a', `value.${kind}(a)`, 'r===false||r===-1', `judgeAbsent(${site},value,a)`)}`;
    case 'read':
    case 'peek':
      return `${name}=${guard('a', `a${kind === 'peek' ? '?.' : '.'}${property}`, isWatched, `watchRead(${site},a,r)`)}`;
    case 'variable':
      // The object is no longer at hand, so only a declared name can be the right spelling.
      return `${name}=${guard('a', 'a', isWatched, `watchRead(${site},{},r)`)}`;
  }
}

/**
 * Returns the expression that a call of a guard stands for, or any other node as it is. The
 * analysis of functions sees only these, so a guard hides nothing from the optimizer.
 */
export function removeGuard(node: Node): Node {
  if (node.type !== 'CallExpression' || node.callee.type !== 'Identifier') return node;
  const [, kind, name = kind] = NAME.exec(node.callee.name) ?? [];
  if (kind === undefined || name === undefined) return node;
  const [left, right] = node.arguments as [Expression, Expression]; // as `writeGuard` takes them
  const operator = findOperator(kind);
  const { range } = node;
  if (operator !== undefined) return { type: 'BinaryExpression', operator, left, right, range };
  if (kind === 'operand' || kind === 'variable' || kind === 'closure') return left;
  if (kind === 'plus')
    return { type: 'UnaryExpression', operator: '+', prefix: true, argument: left, range };
  const property = { type: 'Identifier', name } as const;
  const member = {
    type: 'MemberExpression',
    object: left,
    property,
    computed: false,
    optional: kind === 'peek',
    range,
  } as const;
  if (kind === 'read') return member;
  if (kind === 'peek') return { type: 'ChainExpression', expression: member, range };
  return { ...node, callee: member, arguments: [right] };
}

function findOperator(kind: string): keyof typeof BINARY | undefined {
  // The cast is safe, since an object literal has no further keys.
  return (Object.keys(BINARY) as (keyof typeof BINARY)[]).find((each) => BINARY[each] === kind);
}
