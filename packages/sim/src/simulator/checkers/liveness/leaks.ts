/**
 * L3: nothing leaks. After the jobs have finished, no running replica has an attempt, an attempt
 * directory or a map output, and the store has no temporary files.
 */
import { attemptName, type Microseconds } from '@lisping/core/protocol';
import { nodeName, replicaNode } from '../../cluster/nodes.ts';
import type { WorldView } from '../../cluster/observer.ts';
import { BaseChecker } from '../base-checker.ts';

export class LeakChecker extends BaseChecker {
  readonly name: string = 'nothing-leaks';
  readonly title: string = 'No attempt, map output or temporary file leaks';
  readonly failureTitle: string = 'A finished job leaked resources';

  /**
   * Looks for leaks if the run has converged: its jobs have finished, and cleanup has ended or run
   * out of time.
   */
  end(now: Microseconds, how: 'converged' | 'stuck' | 'stopped'): void {
    const { world } = this;
    if (how !== 'converged' || world === null) return;
    for (const { temporary } of world.store.outputs()) {
      for (const [job, files] of temporary) {
        if (files.size === 0 && this.context.faults.hasPrimaryClockJumpedAhead())
          this.context.onExcuse('a clock jump leaves an empty directory');
        else this.violation.report(now, `_temporary/${job} is still in the store`);
      }
    }
    for (let i = 0; i < this.context.replicas; i++) {
      if (world.process(replicaNode(i)).up) this.checkReplica(now, world, i);
    }
  }

  private checkReplica(now: Microseconds, world: WorldView, index: number): void {
    const { executing, workspaces, held } = world.replica(index);
    const replica = nodeName(replicaNode(index));
    const [running] = executing;
    const [directory] = workspaces;
    const [output] = held;
    if (running !== undefined)
      this.violation.report(now, `${replica} still runs ${attemptName(running)}`);
    if (directory !== undefined) {
      this.violation.report(now, `${replica} still has the directory of ${attemptName(directory)}`);
    }
    if (output !== undefined) {
      this.violation.report(
        now,
        `${replica} still has the output of ${attemptName(output.attempt)}`,
      );
    }
  }
}
