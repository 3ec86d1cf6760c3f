// Gives a join the alternatives among which the driver chooses at run time, as in Spark's adaptive query
// execution (ADR 66). A trial pass first collects one side. The strategy depends on which side fits in memory:
//
//   small side   inner join                      left, semi or anti join
//   other        a step in the tasks of `left`   the same
//   left         a step in the tasks of `other`  a shuffle, for which the keys of `left` filter `other`
//   neither      a shuffle                       a shuffle
import type { JoinSide } from '@lisping/core';
import type { BroadcastJoinNode, Join, JoinNode, TrialNode } from '../logical/nodes.ts';
import { joinInput, projectionOfSide, validated } from './copies.ts';
import {
  branchReading,
  shufflePass,
  withSteps,
  type Branch,
  type FusedStep,
  type ShufflePass,
} from './pass.ts';

export interface JoinAlternatives {
  readonly trial: ShufflePass;
  /** The inputs of the shuffle join, for each side. None of them is read if the driver chooses a broadcast. */
  readonly shuffled: readonly (readonly Branch[])[];
  /** The branches that produce the join's rows, in place of the shuffle pass, if the driver chooses a broadcast. */
  readonly broadcast: readonly Branch[];
}

/**
 * Plans the trial, the shuffle and the broadcasts of an adaptive join. The branches in `sides`, which produce the
 * rows of each side, are copied into every alternative. Exactly one copy of each branch runs to completion, so no
 * copy is marked as repeated.
 */
export function planAlternatives(
  join: JoinNode,
  sides: Readonly<Record<JoinSide, readonly Branch[]>>,
  { isExact }: Pick<TrialNode, 'isExact'>,
): JoinAlternatives {
  const when = (small: JoinSide | null, branches: readonly Branch[]): Branch[] =>
    branches.map((branch) => ({ ...branch, choices: [...branch.choices, { join, small }] }));
  const encoded = (side: JoinSide, branches = sides[side]): Branch[] =>
    branches.map((branch) => joinInput(branch, join, side));

  const { strategy: _, ...common } = join;
  const collected = [when('left', encoded('left')), when('other', encoded('other'))];
  const trial = shufflePass({ ...common, kind: 'trial', isExact }, collected);

  /** Returns the branches of a broadcast join that streams one side past a hash table of the other. */
  const probing = (streamed: JoinSide, type: Join['type']): Branch[] => {
    const measured = streamed === 'left' ? 'other' : 'left';
    const node: BroadcastJoinNode = { ...common, kind: 'broadcastJoin', type, measured };
    const probe: FusedStep = { node, isRepeated: false, side: trial };
    const branches = sides[streamed].map((branch) =>
      withSteps(validated(branch, join[streamed], projectionOfSide(join, streamed)), [probe]),
    );
    return when(measured, branches);
  };

  const left = when(null, encoded('left'));
  const other = when(null, encoded('other'));
  const broadcast = probing('left', join.type);
  if (isSymmetric(join)) {
    broadcast.push(...probing('other', join.type));
  } else {
    left.push(...when('left', [branchReading(trial)]));
    other.push(...encoded('other', probing('other', 'semi')));
  }
  return { trial, shuffled: [left, other], broadcast };
}

/** Returns true if either side of a join can be broadcast. Otherwise only `other` can. */
export function isSymmetric({ type }: Join): boolean {
  return type === 'inner';
}
