/** The set of faults that have been injected and have not ended, and their combined effects. */
import type { Microseconds } from '@lisping/core/protocol';
import type { BaseFault, DiskSlowFault, FaultRecord } from './fault.ts';

type Delaying = FaultRecord & { readonly by?: Microseconds };

/**
 * Faults in the order in which they were added. A schedule may have many thousands of overlapping
 * faults, so nothing but iteration takes time that grows with their number.
 */
export class FaultSet<F extends Delaying> {
  /** The `totalDelay` of the faults. */
  delay: Microseconds = 0;
  private readonly faults = new Set<F>();
  /** Its top is the last fault. Deleted ones stay in it until they reach the top. */
  private readonly stack: F[] = [];

  [Symbol.iterator](): IterableIterator<F> {
    return this.faults.values();
  }

  get size(): number {
    return this.faults.size;
  }

  get last(): F | undefined {
    return this.stack.at(-1);
  }

  add(fault: F): void {
    if (this.faults.has(fault)) return;
    this.faults.add(fault);
    this.stack.push(fault);
    this.delay += fault.by ?? 0;
  }

  /** Returns false if the fault was not in the set. */
  delete(fault: F): boolean {
    if (!this.faults.delete(fault)) return false;
    while (this.last !== undefined && !this.faults.has(this.last)) this.stack.pop();
    // A sum above 2^53 is rounded, and that error must not outlast the faults.
    this.delay = this.size === 0 ? 0 : this.delay - (fault.by ?? 0);
    return true;
  }
}

type OfKind<F, K> = Extract<F | BaseFault, { kind: K }> & FaultRecord;

/** `F` is the union of all faults of the protocol. */
export class ActiveFaults<F extends FaultRecord = BaseFault> {
  private readonly faults = new Set<F>();
  /** By kind, and by kind and target. */
  private readonly sets = new Map<string, FaultSet<FaultRecord>>();

  [Symbol.iterator](): IterableIterator<F> {
    return this.faults.values();
  }

  add(fault: F): void {
    this.faults.add(fault);
    this.setOf(fault.kind).add(fault);
    this.setOf(fault.kind, fault.target).add(fault);
  }

  /** Returns false if the fault was not active. */
  delete(fault: F): boolean {
    this.setOf(fault.kind).delete(fault);
    this.setOf(fault.kind, fault.target).delete(fault);
    return this.faults.delete(fault);
  }

  /**
   * The active faults of one kind, and of one target if it is given. The result follows later
   * changes.
   */
  all<K extends (F | BaseFault)['kind']>(kind: K, target?: string): FaultSet<OfKind<F, K>> {
    return this.setOf(kind, target) as FaultSet<OfKind<F, K>>; // `add` sorts them by kind
  }

  private setOf(kind: string, target?: string): FaultSet<FaultRecord> {
    const key = target === undefined ? kind : `${kind} ${target}`;
    return this.sets.getOrInsertComputed(key, () => new FaultSet());
  }
}

/** The sum of the faults' `by` delays: the most by which they can have delayed any one event. */
export function totalDelay(faults: Iterable<Delaying>): Microseconds {
  let delay = 0;
  for (const fault of faults) delay += fault.by ?? 0;
  return delay;
}

/**
 * The extra time for disk I/O that starts now and normally takes `usual`. The worst fault decides,
 * and a fault adds no delay beyond its own end.
 */
export function slowDiskDelay(
  faults: Iterable<DiskSlowFault>,
  now: Microseconds,
  usual: Microseconds,
): Microseconds {
  let delay = 0;
  for (const { factor, until } of faults) {
    delay = Math.max(delay, Math.min(usual * (factor - 1), until - now));
  }
  return delay;
}
