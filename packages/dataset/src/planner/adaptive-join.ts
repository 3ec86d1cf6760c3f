// Gives a join the alternatives among which the driver chooses at run time, as in Spark's adaptive query
// execution (ADR 66). First a trial collects one side. What follows depends on the side that has fit:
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
  /** The inputs of the shuffle. None of them is read if the join is a broadcast. */
  readonly shuffled: readonly (readonly Branch[])[];
  /** The branches that then give the join's rows in place of its pass. */
  readonly broadcast: readonly Branch[];
}

/**
 * `sides` give the rows of the two sides. They are copied into every alternative. Exactly one copy of each
 * runs to its end, so all copies keep their counters.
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

  /** Streams one side past a table of the other. */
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

export function isSymmetric({ type }: Join): boolean {
  return type === 'inner';
}
