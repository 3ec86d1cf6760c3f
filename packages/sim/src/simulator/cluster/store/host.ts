/** Puts the output store on the simulated network. This host has no protocol state machine. */
import { assert } from '@lisping/core';
import { mixKey } from '@lisping/runtime/host/instruments';
import type { Effect, Microseconds, Store, StoreStatus } from '@lisping/core/protocol';
import { stepDuration, type HostContext } from '../context.ts';
import { sizeOfPart } from '../task-result.ts';
import { dataTransferTime } from '../config.ts';
import type { ClusterOperation, ClusterProcess, MapReduce } from '../protocol.ts';
import type { Host } from '../../kernel/process.ts';
import { OutputStore } from './store.ts';

export class StoreHost implements Host<MapReduce> {
  readonly store: OutputStore = new OutputStore();
  /** The delay that `store-slow` faults add to every request. */
  slowBy: Microseconds = 0;
  private readonly context: HostContext;

  constructor(context: HostContext) {
    this.context = context;
  }

  boot(): null {
    return null;
  }

  serve(now: Microseconds, process: ClusterProcess, operation: ClusterOperation): void {
    const { world, config, timing } = this.context;
    const { request } = operation;
    if (this.slowBy > 0 && !operation.postponed) {
      operation.postponed = true;
      return world.postpone(operation, process.node, this.slowBy);
    }
    assert(request.kind === 'store', 'the store serves only store requests');
    // A request expires `maxStoreDelay` after its last byte was sent, and is then dropped
    // unapplied.
    const bytes = operation.content === null ? 0 : sizeOfPart(operation.content);
    const sent = operation.issued + dataTransferTime(config, bytes);
    if (now - sent > timing.maxStoreDelay) return;
    const answer = this.apply(request, operation);
    for (const observer of world.dispatcher.subscribers('storeApplied')) {
      observer.storeApplied(now, operation.issuer.node, request.operation, answer);
    }
    const service = stepDuration(this.context, config.store, 0, mixKey(operation.key, 4));
    world.respond(operation, process.node, answer, 0, service);
  }

  private apply({ operation: storeOperation }: Store, operation: ClusterOperation): StoreStatus {
    const { content, interrupted, orphaned } = operation;
    if (storeOperation.kind === 'upload' && content !== null && (interrupted || orphaned)) {
      // None or a part of the upload arrived, or all of it if the sender crashed after the last
      // byte.
      const fate = this.context.crashes.below(interrupted ? 2 : 3, mixKey(operation.key, 5));
      if (fate === 0) return 'unknown';
      if (fate === 1) {
        this.store.abortUpload(storeOperation, content);
        return 'unknown';
      }
    }
    return this.store.apply(storeOperation, content);
  }

  perform(_now: Microseconds, process: ClusterProcess, effect: Effect): void {
    assert(false, `${process.name} cannot perform ${effect.kind}`);
  }

  finish(): void {
    assert(false, 'the store has no local operations');
  }

  answered(): void {
    assert(false, 'the store sends no requests');
  }

  timedOut(): void {
    assert(false, 'the store sends no requests');
  }

  died(): void {}
}
