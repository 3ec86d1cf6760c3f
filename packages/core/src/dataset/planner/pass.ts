// The physical plan. A pass reads branches, may shuffle them, and writes rows. Like the logical
// plan, it is only data.
import type { AdaptiveJoin, FinalShuffle, JoinBuild, PassRole } from '@lisping/core';
import type { MethodCall } from '../logical/call.ts';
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
  /** The output that the pass writes, or null if the pass is intermediate. */
  readonly output: WriteNode | null;
  /** The pass lists the files that an update changes. */
  readonly isSearch?: true;
  /**
   * Present for the verdict on a `maxRejected`, which the driver skips if an earlier pass has
   * counted no more than this fraction of rejected rows.
   */
  readonly rejectionLimit?: { readonly call: MethodCall; readonly fraction: number };
  /**
   * The auxiliary passes that the driver can run instead, to repartition an output whose number of
   * parts would otherwise be determined by the input.
   */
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
  /**
   * The auxiliary pass that samples the keys. A total sort chooses the range of each part from it,
   * and a join finds its hot keys.
   */
  readonly sample: Pass | null;
  /**
   * For an adaptive join: the auxiliary passes with which the driver can replace the shuffle by a
   * broadcast.
   */
  readonly join: JoinPasses | null;
}

/** The auxiliary passes of an adaptive join. */
export type JoinPasses = AdaptiveJoin<Pass>;

/** One input of a pass: a source, and the steps that its map tasks apply to the source's rows. */
export interface Branch {
  readonly source: Source;
  readonly steps: readonly FusedStep[];
  /**
   * The branch runs only if, for each of these joins, the driver has chosen that tasks hold
   * `loaded` in memory.
   */
  readonly choices: readonly { readonly join: JoinNode; readonly loaded: JoinBuild }[];
}

/**
 * Where a branch reads its rows: an input, an earlier pass or a loop variable. `isRepeated` means
 * that another branch reads the same input, and reports its counters and warnings.
 */
export type Source =
  | { readonly kind: 'input'; readonly node: SourceNode; readonly isRepeated: boolean }
  | { readonly kind: 'pass'; readonly pass: Pass }
  | { readonly kind: 'variable'; readonly variable: VariableNode };

/** A step that runs inside the map or reduce tasks of a pass. */
export interface FusedStep {
  readonly node: StepNode;
  /**
   * Another branch computes the same rows and reports their counters and warnings, so this step
   * must not.
   */
  readonly isRepeated: boolean;
  /** For a broadcast join or a runtime filter: the pass whose output each task reads. */
  readonly side: Pass | null;
}

export interface Loop {
  readonly kind: 'loop';
  readonly node: LoopNode;
  readonly body: Block;
  /**
   * `initial`, `next` and `changes` are the passes that store the rows of the same fields of
   * `node`.
   */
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

/**
 * Returns true if a branch runs when every adaptive join is a plain shuffle. Users see only the
 * default branches.
 */
export function isDefault({ choices }: Branch): boolean {
  return choices.every(({ loaded }) => loaded === 'nothing');
}

/** Returns the steps that the user wrote, without the internal `copy` and `trial` steps. */
export function visibleSteps(steps: readonly FusedStep[]): FusedStep[] {
  return steps.filter(({ node }) => node.kind !== 'copy' && node.kind !== 'trial');
}

/**
 * A pass that belongs to no block, and runs only if the driver chooses it. `main` is the pass that
 * it serves.
 */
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
    ...withRole(mainNodeOf(main)?.kind === 'join' ? 'join-sample' : 'sample', sample),
    ...withRole('trial', join?.trial),
    ...withRole('trial', join?.fixed?.exactTrial),
    ...withRole('merge', join?.merge),
    ...withRole('filter', join?.filter),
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

/**
 * Returns the first source node of each input. A program may `read` an input several times, but
 * only the first read counts its records.
 */
export function firstReadsOf(passes: readonly Pass[]): ReadonlySet<SourceNode> {
  const first = new Map<string | SourceNode, SourceNode>();
  for (const { source } of passes.flatMap(branchesOf)) {
    if (source.kind !== 'input' || source.isRepeated) continue;
    const input = source.node.kind === 'read' ? source.node.name : source.node;
    if (!first.has(input)) first.set(input, source.node);
  }
  return new Set(first.values());
}

/**
 * Returns the node that a pass is named after: its shuffle, or else the last step or the source of
 * its first branch. Returns undefined for a pass that only copies stored rows.
 */
export function mainNodeOf(pass: Pass): Node | undefined {
  if (pass.kind === 'shuffle') return pass.shuffle;
  const [branch] = pass.branches;
  const source = branch?.source.kind === 'input' ? branch.source.node : undefined;
  return branch?.steps.findLast(({ node }) => node.kind !== 'copy')?.node ?? source;
}

/**
 * Returns the passes whose output the tasks of `pass` read as side files: broadcast tables, filters
 * and samples.
 */
export function sidesOf(pass: Pass): Pass[] {
  const inMap = branchesOf(pass).flatMap(({ steps }) => steps.map(({ side }) => side));
  const inReduce =
    pass.kind === 'shuffle' ? [pass.sample, ...pass.steps.map(({ side }) => side)] : [];
  return [...inReduce, ...inMap].filter((side) => side !== null);
}
