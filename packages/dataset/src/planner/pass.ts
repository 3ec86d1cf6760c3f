// The physical plan. A pass reads branches, may shuffle them, and writes rows. Like the logical plan, it
// is only data.
import type { FinalShuffle, JoinSide, PassRole } from '@lisping/core';
import type {
  JoinNode,
  LoopNode,
  Node,
  ShuffleNode,
  SourceNode,
  StepNode,
  VariableNode,
  WriteNode,
} from '../logical/nodes.ts';

/** Passes and loops in the order in which they run. */
export type Block = readonly (Pass | Loop)[];

export type Pass = MapOnlyPass | ShufflePass;

interface BasePass {
  /** Null if the pass is intermediate. */
  readonly output: WriteNode | null;
  /** For an output whose parts would otherwise follow its input. These passes are in no block. */
  readonly finalShuffle?: FinalShuffle<Pass> | undefined;
}

export interface MapOnlyPass extends BasePass {
  readonly kind: 'map-only';
  readonly branches: readonly Branch[];
}

export interface ShufflePass extends BasePass {
  readonly kind: 'shuffle';
  readonly shuffle: ShuffleNode;
  /** The branches that give the rows of each parent of `shuffle`. */
  readonly inputs: readonly (readonly Branch[])[];
  /** The steps in the reduce tasks, after the shuffle. */
  readonly steps: readonly FusedStep[];
  /** For a total sort: the pass with the keys from which it takes the ranges of its parts. It is in no block. */
  readonly sample: Pass | null;
  /** For a join that the driver may replace by a broadcast. These passes are in no block. */
  readonly join: JoinPasses | null;
}

/** As in `AdaptiveJoin`. */
export interface JoinPasses {
  readonly trial: ShufflePass;
  readonly standIn: MapOnlyPass | null;
  readonly orderingStandIn: ShufflePass | null;
  readonly fixedShare: number | undefined;
}

/** The work of the map tasks of one input. */
export interface Branch {
  readonly source: Source;
  readonly steps: readonly FusedStep[];
  /** It runs only if the driver has made these choices. */
  readonly choices: readonly { readonly join: JoinNode; readonly small: JoinSide | null }[];
}

/** `isRepeated` is as in `FusedStep`. */
export type Source =
  | { readonly kind: 'input'; readonly node: SourceNode; readonly isRepeated: boolean }
  | { readonly kind: 'pass'; readonly pass: Pass }
  | { readonly kind: 'variable'; readonly variable: VariableNode };

export interface FusedStep {
  readonly node: StepNode;
  /** Another branch computes the same rows, and has their counters and warnings. */
  readonly isRepeated: boolean;
  /** For a broadcast join: the pass with the rows that each task loads. */
  readonly side: Pass | null;
}

export interface Loop {
  readonly kind: 'loop';
  readonly node: LoopNode;
  readonly body: Block;
  /** The passes with the rows of the node's members of the same names. */
  readonly initial: Pass;
  readonly next: Pass;
  readonly changes: Pass | null;
}

export function mapOnlyPass(branches: readonly Branch[]): MapOnlyPass {
  return { kind: 'map-only', branches, output: null };
}

export function shufflePass(shuffle: ShuffleNode, inputs: ShufflePass['inputs']): ShufflePass {
  const absent = { sample: null, join: null, output: null };
  return { kind: 'shuffle', shuffle, inputs, steps: [], ...absent };
}

export function branchFrom(source: Source): Branch {
  return { source, steps: [], choices: [] };
}

export function branchReading(pass: Pass): Branch {
  return branchFrom({ kind: 'pass', pass });
}

export function withSteps(branch: Branch, steps: readonly FusedStep[]): Branch {
  return { ...branch, steps: [...branch.steps, ...steps] };
}

/** Returns a branch that computes the same rows again, without counters and warnings. */
export function repeated({ source, steps, choices }: Branch): Branch {
  return {
    source: source.kind === 'input' ? { ...source, isRepeated: true } : source,
    steps: steps.map((step) => ({ ...step, isRepeated: true })),
    choices,
  };
}

/** Whether a branch runs if the driver broadcasts nothing. Users see only these. */
export function isDefault({ choices }: Branch): boolean {
  return choices.every(({ small }) => small === null);
}

/** Leaves out the copies, which the user has not written. */
export function visibleSteps(steps: readonly FusedStep[]): FusedStep[] {
  return steps.filter(({ node }) => node.kind !== 'copy');
}

/** A pass that is in no block, with the pass of a block that it serves. */
export interface AuxiliaryPass {
  readonly pass: Pass;
  readonly role: PassRole;
  readonly main: Pass;
}

export function auxiliaryPassesOf(main: Pass): AuxiliaryPass[] {
  const { sample, join } = main.kind === 'shuffle' ? main : {};
  const { store, write } = main.finalShuffle ?? {};
  const withRole = (role: PassRole, pass: Pass | null | undefined): AuxiliaryPass[] =>
    pass ? [{ pass, role, main }] : [];
  return [
    ...withRole('sample', sample),
    ...withRole('trial', join?.trial),
    ...withRole('stand-in', join?.standIn),
    ...withRole('stand-in', join?.orderingStandIn),
    ...withRole('store', store),
    // Without a pass that stores the rows, the map tasks of `write` do the work of the main pass.
    ...withRole(store ? 'final-shuffle' : 'stand-in', write),
  ];
}

/** Lists the passes of a block in order, with those of its loops. */
export function listPasses(block: Block): Pass[] {
  return block.flatMap((each) => (each.kind === 'loop' ? listPasses(each.body) : [each]));
}

/** Lists the loops of a block, inner loops first. */
export function listLoops(block: Block): Loop[] {
  return block.flatMap((each) => (each.kind === 'loop' ? [...listLoops(each.body), each] : []));
}

export function branchesOf(pass: Pass): readonly Branch[] {
  return pass.kind === 'shuffle' ? pass.inputs.flat() : pass.branches;
}

/** Returns the nodes that first give the records of each input. A program may `read` an input several times. */
export function firstReadsOf(passes: readonly Pass[]): ReadonlySet<SourceNode> {
  const first = new Map<string | SourceNode, SourceNode>();
  for (const { source } of passes.flatMap(branchesOf)) {
    if (source.kind !== 'input' || source.isRepeated) continue;
    const input = source.node.kind === 'read' ? source.node.name : source.node;
    if (!first.has(input)) first.set(input, source.node);
  }
  return new Set(first.values());
}

/** Returns the node that a pass is named after: its shuffle, or else its last one. A copy has none. */
export function mainNodeOf(pass: Pass): Node | undefined {
  if (pass.kind === 'shuffle') return pass.shuffle;
  const [branch] = pass.branches;
  const source = branch?.source.kind === 'input' ? branch.source.node : undefined;
  return visibleSteps(branch?.steps ?? []).at(-1)?.node ?? source;
}

/** Returns the passes whose output the tasks of a pass read whole. */
export function sidesOf(pass: Pass): Pass[] {
  const inMap = branchesOf(pass).flatMap(({ steps }) => steps.map(({ side }) => side));
  const inReduce =
    pass.kind === 'shuffle' ? [pass.sample, ...pass.steps.map(({ side }) => side)] : [];
  return [...inReduce, ...inMap].filter((side) => side !== null);
}
