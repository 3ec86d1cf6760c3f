/** The set of faults that have been injected and have not ended, and their combined effects. */
import type { Microseconds } from '@lisping/protocol';
import type { BaseFault, DiskSlowFault, FaultRecord } from './fault.ts';

/** `F` is the union of all faults of the protocol. */
export class ActiveFaults<F extends FaultRecord = BaseFault> {
  private readonly faults = new Set<F>();

  [Symbol.iterator](): IterableIterator<F> {
    return this.faults.values();
  }

  add(fault: F): void {
    this.faults.add(fault);
  }

  /** Returns false if the fault was not active. */
  delete(fault: F): boolean {
    return this.faults.delete(fault);
  }

  /** The active faults of one kind, in injection order. */
  all<K extends (F | BaseFault)['kind']>(kind: K): Extract<F | BaseFault, { kind: K }>[] {
    const isOfKind = (fault: FaultRecord): fault is Extract<F | BaseFault, { kind: K }> =>
      fault.kind === kind;
    const faults: FaultRecord[] = [...this.faults];
    return faults.filter(isOfKind);
  }
}

/** The sum of the faults' `by` delays: the most by which they can have delayed any one event. */
export function totalDelay(
  faults: Iterable<FaultRecord & { readonly by?: Microseconds }>,
): Microseconds {
  let delay = 0;
  for (const fault of faults) delay += fault.by ?? 0;
  return delay;
}

/**
 * The extra time for disk I/O that starts now and normally takes `usual`. The worst fault decides,
 * and a fault adds no delay beyond its own end.
 */
export function slowDiskDelay(
  faults: readonly DiskSlowFault[],
  now: Microseconds,
  usual: Microseconds,
): Microseconds {
  let delay = 0;
  for (const { factor, until } of faults) {
    delay = Math.max(delay, Math.min(usual * (factor - 1), until - now));
  }
  return delay;
}
