// Finds the inputs that may well have no rows, by where their rows first meet those of another
// input. The driver stops a run if any other input looks like a failed export.
//
// For example, in `web.union(app).antiJoin(optouts, …)`, either feed may have a quiet day. Without
// `optouts`, however, the result would have rows that must not be in it.
import type { Node, Plan } from './nodes.ts';
import { nodesOf, parentsOf } from './traverse.ts';

/** What happens to some rows where they next meet those of another input. */
type Role =
  /** They reach an output first. */
  | 'alone'
  | 'united'
  /** They become the changes of a merge or a delete. */
  | 'changes'
  | 'left side'
  /** They become the right side of a join, perhaps after unions and other joins. */
  | 'right side';

const SEVERAL = Symbol('several inputs');

/** The name of the input from which a node gets its rows, or undefined if there is none. */
type Origin = string | typeof SEVERAL | undefined;

/** `plan` is the plan as the API has built it. */
export function listOptionalInputs(plan: Plan): string[] {
  const nodes = nodesOf(plan);
  const origins = new Map<Node, Origin>();
  for (const node of nodes) {
    const [first, second] = new Set(parentsOf(node).flatMap((each) => origins.get(each) ?? []));
    origins.set(node, node.kind === 'read' ? node.name : second === undefined ? first : SEVERAL);
  }
  const roles = new Map<Node | string, Set<Role>>(plan.map((write) => [write, new Set(['alone'])]));
  const add = (key: Node | string, role: Role): void => {
    roles.getOrInsert(key, new Set()).add(role);
  };
  for (const node of nodes.toReversed()) {
    const parents = parentsOf(node);
    const isMeeting =
      origins.get(node) === SEVERAL && parents.filter((each) => origins.get(each)).length > 1;
    for (const role of roles.get(node) ?? []) {
      if (node.kind === 'read') add(node.name, role);
      for (const parent of parents) add(parent, isMeeting ? roleOf(parent, node, role) : role);
    }
  }
  return [...roles].flatMap(([key, all]) =>
    typeof key === 'string' && isOptional(all) ? key : [],
  );
}

/** Returns the role of a parent's rows, if they meet others in `node`, whose rows have `role`. */
function roleOf(parent: Node, node: Node, role: Role): Role {
  const isJoin = node.kind === 'join';
  if (isJoin && parent === node.other)
    return node.type === 'merge' || node.isDelete === true ? 'changes' : 'right side';
  if (role === 'changes' || role === 'right side') return role;
  if (!isJoin) return node.kind === 'union' ? 'united' : role;
  // `table.union(feed.antiJoin(table, …))` inserts the new rows of a feed, as a merge would.
  return role === 'united' && node.type === 'anti' ? role : 'left side';
}

function isOptional(roles: ReadonlySet<Role>): boolean {
  const isJoined = roles.has('left side') || roles.has('right side');
  return !isJoined && (roles.has('united') || roles.has('changes'));
}
