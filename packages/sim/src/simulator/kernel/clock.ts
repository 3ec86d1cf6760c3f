/**
 * A node's local clock under a clock fault: it can jump, and it can run fast or slow. Readings are
 * monotonic, as state machines require, so after a backward jump the clock holds its value until
 * time catches up.
 *
 * World time is the simulator's true time. If a clock jumps back by 2 s at world time 10 s, it
 * reads 10 s until world time 12 s, and then stays 2 s behind.
 */
import type { Microseconds } from '@lisping/core/protocol';

const MILLION = 1_000_000;

export class ClockSkew {
  /** The unclamped reading at world time {@link since}. */
  private base: Microseconds = 0;
  private since: Microseconds = 0;
  /** Parts per million; positive means that the clock runs fast. */
  private drift = 0;
  /** The highest reading before the last adjustment. No later reading is lower. */
  private floor: Microseconds = 0;

  read(now: Microseconds): Microseconds {
    return Math.max(this.floor, this.unclamped(now));
  }

  private unclamped(now: Microseconds): Microseconds {
    const elapsed = now - this.since;
    return this.base + elapsed + Math.floor((elapsed * this.drift) / MILLION);
  }

  /** Moves the clock by `offset` and sets its drift. */
  jump(now: Microseconds, offset: Microseconds, drift: number): void {
    this.floor = this.read(now);
    this.base = this.unclamped(now) + offset;
    this.since = now;
    this.drift = drift;
  }

  /** Lets a clock that holds its value run on from that value. */
  release(now: Microseconds): void {
    const behind = this.read(now) - this.unclamped(now);
    if (behind > 0) this.jump(now, behind, this.drift);
  }

  /** Converts a duration on this clock to world time, rounding up. */
  worldDuration(duration: Microseconds): Microseconds {
    const { drift } = this;
    return duration - Math.floor((duration * drift) / (MILLION + drift));
  }
}
