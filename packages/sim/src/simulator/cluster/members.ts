/** The nodes of a simulated cluster: creates their hosts and processes, and queues their starts. */
import { mixKey, type Draws } from '@lisping/runtime/host/instruments';
import type { Microseconds, NodeId } from '@lisping/core/protocol';
import { EVENT } from '../kernel/event-queue.ts';
import { Process, type Host } from '../kernel/process.ts';
import { ClientHost } from './client-host.ts';
import type { HostContext } from './context.ts';
import { CLIENT, nodeName, PRIMARY, replicaNode, roleOf, STORE, SUCCESSOR } from './nodes.ts';
import { PrimaryHost } from './primary/host.ts';
import type { Journal } from './primary/journal.ts';
import type { ClusterProcess, MapReduce } from './protocol.ts';
import { ReplicaHost } from './replica/host.ts';
import { StoreHost } from './store/host.ts';

export class ClusterMembers {
  readonly store: StoreHost;
  readonly client: ClientHost;
  readonly replicas: ReplicaHost[] = [];
  /** The hosts of the primary and of its successor, by node id. */
  readonly primaries: Map<number, PrimaryHost> = new Map();
  private readonly context: HostContext;

  constructor(
    context: HostContext,
    journal: Journal,
    { replicas, slots }: { readonly replicas: number; readonly slots: number },
  ) {
    this.context = context;
    this.store = new StoreHost(context);
    this.client = new ClientHost(context);
    this.addProcess(CLIENT, this.client);
    this.addProcess(STORE, this.store);
    for (const node of [PRIMARY, SUCCESSOR]) {
      const host = new PrimaryHost(context, journal);
      this.primaries.set(node, host);
      this.addProcess(node, host);
    }
    for (let index = 0; index < replicas; index++) {
      const host = new ReplicaHost(context, { slots });
      this.replicas.push(host);
      this.addProcess(replicaNode(index), host);
    }
  }

  private addProcess(node: NodeId, host: Host<MapReduce>): void {
    this.context.world.processes.push(new Process(node, host, nodeName(node), roleOf(node)));
  }

  /**
   * Queues the first start of each process. The store and the primary start at once. Returns the
   * start times of the others.
   */
  queueStarts(draws: Draws): ReadonlyMap<NodeId, Microseconds> {
    const { queue } = this.context.world;
    const { clientStart, replicaStartWindow } = this.context.config;
    queue.add(0, EVENT.start, STORE);
    queue.add(0, EVENT.start, PRIMARY);
    const firstStarts = new Map<NodeId, Microseconds>([[CLIENT, clientStart]]);
    for (const index of this.replicas.keys()) {
      const delay = draws.below(replicaStartWindow, mixKey(1, index));
      firstStarts.set(replicaNode(index), clientStart + delay);
    }
    for (const [node, at] of firstStarts) queue.add(at, EVENT.start, node);
    return firstStarts;
  }

  livePrimaries(): ClusterProcess[] {
    const { world } = this.context;
    return [PRIMARY, SUCCESSOR].map((node) => world.process(node)).filter(({ up }) => up);
  }

  isReplicaUp(index: number): boolean {
    return this.context.world.process(replicaNode(index)).up;
  }

  /** The nodes to start so that a job has what it needs: a primary, the client and a replica. */
  missingNodes(): NodeId[] {
    const missing: NodeId[] = [];
    if (this.livePrimaries().length === 0) missing.push(PRIMARY);
    if (!this.context.world.process(CLIENT).up) missing.push(CLIENT);
    if (!this.replicas.some((_, index) => this.isReplicaUp(index))) missing.push(replicaNode(0));
    return missing;
  }

  /** When the last queued operation of the journal ends. */
  journalsFreeAt(): Microseconds {
    let freeAt = 0;
    for (const host of this.primaries.values()) freeAt = Math.max(freeAt, host.journalFreeAt);
    return freeAt;
  }
}
