// write(path(read))  →  write(path(read of the changed files)), after a search for those files
//
// This is how `--update` keeps the other files of its table. For
// `orders.merge(changes, 'id', 'id')`, the search is, in effect:
//
//   orders.semiJoin(changes, 'id', 'id').map(fileOfRow).distinct()
//
// The path is the chain of operators from the read to the write. Each passes on unchanged the rows
// that it does not touch.
//
// The rule copies the path, so every other use of the table, or of a dataset on the path, still
// sees all rows.
//
// The rule would be wrong if the path had an operator such as `map`, which may change any row: the
// rows in the kept files would miss that change. `findPath` finds no path in that case, so the
// driver requests no search, and the update rewrites every file.
import { assert } from '@lisping/core';
import type { JoinNode, Node, Plan, SearchAction } from '../logical/nodes.ts';
import { nodesOf } from '../logical/traverse.ts';
import { findPath, type UpdatePath } from '../logical/update-path.ts';
import type { RuleContext } from './context.ts';

export function searchChangedFiles(plan: Plan, { searchedInput }: RuleContext): Plan {
  if (searchedInput === undefined) return plan;
  return plan.map((write) => {
    const found = findPath(write.parent, searchedInput);
    assert(found !== null, 'the driver searches only an input that has a path');
    const path = copyOntoChangedFiles(found);
    return { ...write, parent: path.steps.at(-1) ?? path.read, search: planSearch(path) };
  });
}

function copyOntoChangedFiles(original: UpdatePath): UpdatePath {
  const read = { ...original.read, update: 'rewrite' } as const;
  const steps: Node[] = [];
  let originalParent: Node = original.read;
  const tested = new Set(nodesOf(original.steps.filter(({ kind }) => kind === 'expect')));
  for (const step of original.steps) {
    const copy = copyStep(step, originalParent, steps.at(-1) ?? read);
    // A join before an expectation also runs for the verdict. Rows are counted by call, so the copy
    // gets another.
    const runsTwice = step.kind === 'join' && tested.has(step);
    steps.push(runsTwice ? { ...copy, call: { ...step.call } } : copy);
    originalParent = step;
  }
  return { read, steps };
}

function copyStep(step: Node, originalParent: Node, parent: Node): Node {
  if (step.kind === 'union')
    return { ...step, parents: step.parents.with(step.parents.indexOf(originalParent), parent) };
  // The search and the rewrite must see the same changes, so these are computed once.
  if (step.kind === 'join')
    return { ...step, left: parent, other: { kind: 'cache', call: step.call, parent: step.other } };
  // The copy of an expectation still waits for the original's `verdict`, the pass that tests all
  // rows of the table.
  assert('parent' in step, 'every other operator of a path has one parent');
  return { ...step, parent };
}

/**
 * Returns a node whose rows name the changed files, or undefined if the path only adds rows.
 *
 * The old rows follow the path, each with its file. Each operator divides them into those that it
 * touches, and those that go on. So a function of the user gets only rows that it would also get
 * without the search.
 */
function planSearch({ read, steps }: UpdatePath): Node | undefined {
  let untouched = searchStep({ ...read, update: 'search' }, read, { kind: 'locate' });
  const files: Node[] = [];
  for (const step of steps) {
    const divided = divide(untouched, step);
    if (divided === null) continue;
    files.push(searchStep(divided.touched, step, { kind: 'report' }));
    untouched = divided.untouched;
  }
  if (files.length === 0) return undefined;
  const call = { method: 'list the changed files', site: read.call.site };
  return { kind: 'distinct', call, parent: { kind: 'union', call, parents: files } };
}

/** On a path, a filter is a `deleteWhere`, and a join is a `deleteMatching` or a `merge`. */
function divide(rows: Node, step: Node): Record<'touched' | 'untouched', Node> | null {
  if (step.kind === 'filter' || step.kind === 'updateWhere') {
    const f = step.kind === 'filter' ? step.f : step.test;
    return {
      touched: searchStep(rows, step, { kind: 'test', f, keeps: true }),
      untouched: searchStep(rows, step, { kind: 'test', f, keeps: false }),
    };
  }
  if (step.kind === 'union' || step.kind === 'expect') return null;
  assert(step.kind === 'join', 'the search knows which rows each operator of a path touches');
  // A merge touches a matched row even if `resolve` keeps it. In a kept file, the rewrite would not
  // see that row, and would insert its change.
  return { touched: searchJoin(rows, step, 'semi'), untouched: searchJoin(rows, step, 'anti') };
}

function searchJoin(rows: Node, join: JoinNode, type: 'semi' | 'anti'): Node {
  const { call, other, keys, feed } = join;
  assert(keys !== null, 'a cross join is on no path');
  return {
    kind: 'join',
    // The summary counts rows for each call in the program. With the user's call, this join would
    // add to those counts.
    call: { method: `search for ${call.method}`, site: call.site },
    type,
    left: searchStep(rows, join, { kind: 'key', key: keys.left }),
    other,
    keys: { left: 'key', other: keys.other },
    strategy: 'auto',
    // If no file has a match, the program's own join gets no rows to test.
    feed,
  };
}

function searchStep(parent: Node, { call }: Node, action: SearchAction): Node {
  return { kind: 'search', call, parent, action };
}
