/**
 * Applies faults to the hosts of a cluster: replicas, primaries and their journal, the output store
 * and the client. Faults that can overlap are recomputed from all active faults on every change.
 */
import type { NodeId } from '@lisping/core/protocol';
import { CLIENT, nodeOfName, replicaIndex, SUCCESSOR } from './nodes.ts';
import type { OutputView } from './observer.ts';
import type { ClientHost } from './client-host.ts';
import type { FaultTargets } from '../faults/injector.ts';
import type { Fault, FaultKind } from './faults/fault.ts';
import type { ActiveFaults, FaultSet } from '../faults/active.ts';
import type { JournalFaults, PrimaryHost } from './primary/host.ts';
import type { ClusterProcess, ClusterWorld, MapReduce } from './protocol.ts';
import type { ReplicaHost } from './replica/host.ts';
import type { StoreHost } from './store/host.ts';
import type { WorkloadPort } from './workload-port.ts';
import type { CrashPoint } from '../faults/crash-point.ts';

const REPLICA_KINDS = new Set<FaultKind>(['disk-full', 'disk-slow', 'corrupt-reads']);
const JOURNAL_KINDS = new Set<FaultKind>(['journal-slow', 'journal-cut', 'journal-full']);

interface Members {
  readonly world: ClusterWorld;
  readonly replicas: number;
  readonly hosts: readonly ReplicaHost[];
  /** The hosts of the primary and of its successor, by node id. */
  readonly primaries: ReadonlyMap<number, PrimaryHost>;
  readonly store: StoreHost;
  readonly client: ClientHost;
  readonly work: WorkloadPort;
}

export class ClusterTargets implements FaultTargets<MapReduce> {
  readonly world: ClusterWorld;
  private readonly members: Members;

  constructor(members: Members) {
    this.members = members;
    this.world = members.world;
  }

  nodeOf(name: string): NodeId | null {
    return nodeOfName(name, this.members.replicas);
  }

  wipe({ node }: ClusterProcess): void {
    this.replicaAt(node)?.wipe();
  }

  changeSpeed(process: ClusterProcess, factor: number): void {
    this.replicaAt(process.node)?.changeSpeed(this.world.now, process, factor);
  }

  needsRunningTarget({ kind }: Fault): boolean {
    return kind === 'corruption' || kind === 'cancel';
  }

  isApplicable(fault: Fault): boolean {
    if (fault.kind === 'successor') return !this.world.process(SUCCESSOR).up;
    if (fault.kind === 'output-deleted') return this.unfinishedOutputs().length > 0;
    if (fault.kind === 'task') return this.hasTask(fault.task);
    if (fault.kind === 'cancel') return (fault.job ?? 0) < this.members.work.jobs.length;
    if (fault.kind === 'corruption') return (this.replicaNamed(fault.target)?.disk.size ?? 0) > 0;
    return true;
  }

  apply(fault: Fault, active: ActiveFaults<Fault>): void {
    if (fault.kind === 'successor') this.world.start(this.world.process(SUCCESSOR));
    else if (fault.kind === 'corruption')
      this.replicaNamed(fault.target)?.disk.corrupt(fault.partition);
    else if (fault.kind === 'cancel') this.cancel(fault.job);
    else if (fault.kind === 'output-deleted') {
      for (const { output } of this.unfinishedOutputs()) this.members.store.store.delete(output);
    } else this.refresh(fault, active);
  }

  private unfinishedOutputs(): readonly OutputView[] {
    const { store, work } = this.members;
    return store.store.unfinishedOutputs(work.jobs.map(({ spec }) => spec.job));
  }

  revert(fault: Fault, active: ActiveFaults<Fault>): void {
    this.refresh(fault, active);
  }

  /** True if any job has this task. `*` matches every task. */
  private hasTask(name: string): boolean {
    const { work } = this.members;
    if (name === '*') return true;
    const [kind, number] = name.split('-');
    return work.jobs.some(({ spec }) => {
      const { splits, reduces } = work.plan(spec);
      return Number(number) < (kind === 'map' ? splits.length : reduces);
    });
  }

  setCrashPoints({ node }: ClusterProcess, crashPoints: ReadonlySet<CrashPoint>): void {
    const primary = this.members.primaries.get(node);
    const replica = this.replicaAt(node);
    if (primary !== undefined) primary.crashPoints = crashPoints;
    else if (replica !== undefined) replica.faults.crashPoints = crashPoints;
  }

  private cancel(job?: number): void {
    const { world } = this;
    const process = world.process(CLIENT);
    this.members.client.cancel(process.clock(world.now), job);
    if (process.machine !== null) world.drain(process, process.machine);
  }

  /** Recomputes the combined effect of the active faults on the hosts that this kind affects. */
  private refresh({ kind, target }: Fault, active: ActiveFaults<Fault>): void {
    const { store, hosts, primaries } = this.members;
    if (kind === 'task') {
      const taskFaults = orNone(active.all('task'));
      for (const { faults } of hosts) faults.taskFaults = taskFaults;
    } else if (REPLICA_KINDS.has(kind)) {
      this.refreshReplica(target, active);
    } else if (JOURNAL_KINDS.has(kind)) {
      for (const [node, host] of primaries) {
        const { name } = this.world.process(node);
        host.setJournalFaults(this.world.now, journalFaults(name, active));
      }
    } else {
      store.store.full = active.all('store-full').size > 0;
      store.slowBy = active.all('store-slow').delay;
    }
  }

  private refreshReplica(name: string, active: ActiveFaults<Fault>): void {
    const faults = this.replicaNamed(name)?.faults;
    if (faults === undefined) return;
    faults.diskFull = active.all('disk-full', name).size > 0;
    faults.slowDisks = orNone(active.all('disk-slow', name));
    faults.corruptsReads = active.all('corrupt-reads', name).size > 0;
  }

  private replicaNamed(name: string): ReplicaHost | undefined {
    const node = this.nodeOf(name);
    return node === null ? undefined : this.replicaAt(node);
  }

  private replicaAt(node: NodeId): ReplicaHost | undefined {
    return this.members.hosts[replicaIndex(node)];
  }
}

/** A host without faults must look like a new one, since the exhaustive search compares them. */
function orNone<F extends Fault>(faults: FaultSet<F>): Iterable<F> {
  return faults.size === 0 ? [] : faults;
}

function journalFaults(name: string, active: ActiveFaults<Fault>): JournalFaults {
  const targets = [name, 'journal'];
  return {
    by: targets.reduce((sum, target) => sum + active.all('journal-slow', target).delay, 0),
    cut: targets.some((target) => active.all('journal-cut', target).size > 0),
    full: targets.some((target) => active.all('journal-full', target).size > 0),
  };
}
