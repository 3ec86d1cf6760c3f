// The physical plan. A pass reads branches, may shuffle them, and writes rows. Like the logical plan, it
// is only data.
import type {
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
  /** For a total sort: the pass with the keys from which it takes the ranges of its parts. */
  readonly sample: Pass | null;
}

/** The work of the map tasks of one input. */
export interface Branch {
  readonly source: Source;
  readonly steps: readonly FusedStep[];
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

/** Returns the node that a pass is named after: its shuffle, or else its last one. A copy has none. */
export function mainNodeOf(pass: Pass): Node | undefined {
  if (pass.kind === 'shuffle') return pass.shuffle;
  const [branch] = pass.branches;
  const source = branch?.source.kind === 'input' ? branch.source.node : undefined;
  return branch?.steps.at(-1)?.node ?? source;
}

/** Returns the passes whose output the tasks of a pass read whole. */
export function sidesOf(pass: Pass): Pass[] {
  const inMap = branchesOf(pass).flatMap(({ steps }) => steps.map(({ side }) => side));
  const inReduce =
    pass.kind === 'shuffle' ? [pass.sample, ...pass.steps.map(({ side }) => side)] : [];
  return [...inReduce, ...inMap].filter((side) => side !== null);
}
