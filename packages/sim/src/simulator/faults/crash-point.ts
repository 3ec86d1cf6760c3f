/** A crash point counts the durable writes of a process and crashes it at the k-th one. */
import type { CrashAtWriteFault } from './fault.ts';

export class CrashPoint {
  readonly fault: CrashAtWriteFault;
  /** False once the fault has expired, so that a write that finishes later does not crash. */
  isArmed = true;
  private writes = 0;
  private readonly crash: () => void;

  /** `crash` kills the process immediately. */
  constructor(fault: CrashAtWriteFault, crash: () => void) {
    this.fault = fault;
    this.crash = crash;
  }

  /** Counts a write. Returns true if it is the one at which to crash. */
  countWrite(): boolean {
    return ++this.writes === this.fault.write;
  }

  trigger(): void {
    this.crash();
  }
}

/** Counts a write at every crash point, and returns the first one that it triggers, if any. */
export function triggeredCrashPoint(crashPoints: Iterable<CrashPoint>): CrashPoint | null {
  let triggered: CrashPoint | null = null;
  for (const crashPoint of crashPoints) if (crashPoint.countWrite()) triggered ??= crashPoint;
  return triggered;
}
