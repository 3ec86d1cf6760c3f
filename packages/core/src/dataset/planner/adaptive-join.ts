// Gives a join the alternatives among which the driver chooses at run time, as in Spark's adaptive
// query execution (ADR 66). A trial pass first stores one side. The strategy depends on what fits
// in a task's memory:
//
//   what fits            strategy                                                possible for
//   the rows of `other`  a step in the tasks of `left`                           every join
//   the rows of `left`   a step in the tasks of `other`                          an inner join
//   the keys of a side   a shuffle, before which they filter the opposite side   a join that drops those rows
//   nothing              a shuffle                                               every join
import { oppositeOf, type JoinSide, type JoinBuild } from '@lisping/core';
import type { Join, JoinNode, StepNode } from '../logical/nodes.ts';
import { keepsUnmatched } from '../logical/properties.ts';
import { joinInput, projectionOfSide, validated } from './copies.ts';
import {
  branchReading,
  mapOnlyPass,
  shufflePass,
  withSteps,
  type Branch,
  type JoinPasses,
  type Pass,
} from './pass.ts';

const SIDES: readonly JoinSide[] = ['left', 'other'];

export interface JoinAlternatives {
  /**
   * The passes that the driver may run for the join. After a broadcast, the next pass usually runs
   * the `broadcast` branches in its own map tasks. If the joined rows must be stored or written
   * instead, those branches need a pass of their own, a stand-in. Only the planner knows what
   * follows the join, so it adds the stand-ins.
   */
  readonly passes: JoinPasses;
  /**
   * The inputs of the shuffle join, for each side. None of them is read if the driver chooses a
   * broadcast.
   */
  readonly shuffled: readonly (readonly Branch[])[];
  /**
   * The branches that produce the join's rows, in place of the shuffle pass, if the driver chooses
   * a broadcast.
   */
  readonly broadcast: readonly Branch[];
}

/**
 * Plans the auxiliary passes, the shuffle and the broadcasts of an adaptive join. `sides` has the
 * branches (a source and its map steps) that produce each side. They are copied into every
 * alternative. Exactly one copy runs to completion, so every copy may report counters.
 *
 * In `a.join(b).write(…)`, the strategy decides the order of the output, which must be the same on
 * every host. So such a join has a fixed memory limit, and `fixedShare` is its fraction of that
 * limit. If a shuffle such as `groupBy` follows, the order is lost anyway, and `fixedShare` is
 * undefined.
 */
export function planAlternatives(
  join: JoinNode,
  sides: Readonly<Record<JoinSide, readonly Branch[]>>,
  fixedShare: number | undefined,
): JoinAlternatives {
  const { strategy: _, ...common } = join;
  const isSymmetric = join.type === 'inner';
  const filteringSides = SIDES.filter((side) => !keepsUnmatched(join, oppositeOf(side)));

  /** Marks branches to run only if the driver's choice for this join is `loaded`. */
  const when = (loaded: JoinBuild, branches: readonly Branch[]): Branch[] =>
    branches.map((branch) => ({ ...branch, choices: [...branch.choices, { join, loaded }] }));
  const asJoinInput = (side: JoinSide, branches = sides[side]): Branch[] =>
    branches.map((branch) => joinInput(branch, join, side));
  /**
   * Returns the branches of a side, validated as a shuffle would, and followed by a step that reads
   * `sideInput`.
   */
  const throughStep = (side: JoinSide, node: StepNode, sideInput: Pass): Branch[] =>
    sides[side].map((branch) =>
      followedBy(validated(branch, join[side], projectionOfSide(join, side)), node, sideInput),
    );

  const throughTrial = (side: JoinSide): Branch[] =>
    asJoinInput(side).map((branch) => followedBy(branch, { ...common, kind: 'trial', side }, null));
  const trial = mapOnlyPass(SIDES.flatMap((side) => when(side, throughTrial(side))));
  const stored = branchReading(trial);
  const filter = shufflePass(
    { ...common, kind: 'joinKeys' },
    SIDES.map((side) => when(`${side}-keys`, [stored])),
  );
  // Each task of `trial` gives up at its own quota, so the outcome depends on the splits. For a
  // fixed limit, this pass sends the side to one reduce task, which knows its total size.
  const exactTrial = shufflePass(
    { ...common, kind: 'exactTrial' },
    SIDES.map((side) => when(side, asJoinInput(side))),
  );

  const shuffledSide = (side: JoinSide): Branch[] => {
    const opposite = oppositeOf(side);
    const branches = when('nothing', asJoinInput(side));
    if (filteringSides.includes(side))
      branches.push(...when(`${side}-keys`, asJoinInput(side, [stored])));
    if (filteringSides.includes(opposite)) {
      const filtered = throughStep(side, { ...common, kind: 'runtimeFilter', side }, filter);
      branches.push(...when(`${opposite}-keys`, asJoinInput(side, filtered)));
    }
    return branches;
  };
  const streamedPast = (small: JoinSide): Branch[] => {
    const node = { ...common, kind: 'broadcastJoin', measured: small } as const;
    return when(small, throughStep(oppositeOf(small), node, trial));
  };

  return {
    passes: {
      trial,
      merge: mergePass(join, stored),
      filter,
      fixed: fixedShare === undefined ? null : { share: fixedShare, exactTrial },
      standIn: null,
      orderingStandIn: null,
      isSymmetric,
      filteringSides,
    },
    shuffled: SIDES.map(shuffledSide),
    broadcast: [...streamedPast('other'), ...(isSymmetric ? streamedPast('left') : [])],
  };
}

function followedBy(branch: Branch, node: StepNode, sideInput: Pass | null): Branch {
  return withSteps(branch, [{ node, isRepeated: false, side: sideInput }]);
}

/**
 * Returns the pass that merges a stored side into one part, for a side with too many parts for
 * every task to open.
 */
function mergePass({ call, other }: Join, stored: Branch): Pass {
  return shufflePass({ kind: 'byteOrder', call, parent: other, isInOnePart: true }, [[stored]]);
}
