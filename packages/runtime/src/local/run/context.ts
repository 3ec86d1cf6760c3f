// What `run()` provides to the engine that it uses: the local one, or that of a live cluster.
import { join } from 'node:path';
import { passName, type PassOutline, type TableTarget } from '@lisping/core';
import type { Engine, PassPlan, ResolvedInputs, TableVersions } from '@lisping/runtime/driver';
import { resultsPath, type EvaluationConditions } from '@lisping/runtime/host';
import type { FileSystems } from '@lisping/storage/io';
import type { RunObserver } from './observer.ts';

export interface EngineContext {
  /** The path of the job file, or null for job objects. */
  readonly jobFile: string | null;
  readonly fileSystems: FileSystems;
  /** A local directory for temporary files. It exists once the first pass starts. */
  readonly workspace: string;
  /** Stands for `workspace` in errors. */
  readonly displayPath: string;
  /** The caller of `run()` iterates over the output pairs. */
  readonly returnsPairs: boolean;
  /** Aborts when the run has ended. The engine must then stop writing to the workspace. */
  readonly signal: AbortSignal;
  readonly onNotice: (message: string) => void;
  /**
   * Tells the user of a retry. It is apart from `onNotice`, since a report shows the failed attempt
   * instead.
   */
  readonly onRetry: (message: string) => void;
  /** Present if the run writes a report. */
  readonly observer?: RunObserver | undefined;
}

/** What a cluster must know of a run before its first pass. */
export interface ClusterRun {
  readonly inputs: ResolvedInputs;
  /** The most passes that will run. */
  readonly passes: number;
  /** Present if the output consists of Delta Lake or Iceberg tables. */
  readonly targets: Readonly<Record<string, TableTarget>> | undefined;
}

/** The part of a result that only a run with `on` has. */
export interface ClusterSummary {
  /** The id of the job on the cluster, for a run with `on`. */
  readonly jobId?: string | undefined;
  /**
   * The addresses of the replicas that the primary declared lost during a run with `on`, even if
   * they have returned since. Absent if there are none.
   */
  readonly lostReplicas?: readonly string[];
  /**
   * The addresses of the other replicas that were not responding when the run ended. Speculative
   * attempts can finish a job before a crashed replica is declared lost. Absent if there are none.
   */
  readonly suspectReplicas?: readonly string[];
}

/** A run's use of a cluster. It ends with one call of `release` or `abandon`. */
export interface ClusterSession {
  /**
   * Returns the time and the random seed with which the program must be evaluated. With `--attach`,
   * they are those of the client that submitted the job.
   */
  evaluationConditions(): EvaluationConditions;
  /**
   * With `--attach`: returns the versions of the lake tables that the submitting client has read.
   */
  tableVersions(
    context: Pick<EngineContext, 'signal' | 'onNotice'>,
  ): Promise<TableVersions | undefined>;
  /**
   * Connects to the cluster. Returns a function that creates the engine, to be called once the
   * input can be read.
   */
  connect(
    context: EngineContext,
    passes: readonly PassOutline[],
  ): Promise<(run: ClusterRun) => Engine>;
  /**
   * Deletes the cluster's copy of the output, which has been delivered. Returns what the
   * cluster adds to the run's result.
   */
  release(): Promise<ClusterSummary>;
  /** Cleans up after the run has failed with `error`, and returns the error to report. */
  abandon(error: unknown): Promise<unknown>;
}

/** Returns the directory that an engine creates for the parts and the captured pairs of a pass. */
export function passDirectory(
  { workspace }: Pick<EngineContext, 'workspace'>,
  step: number,
): string {
  return join(workspace, passName(step));
}

/** Returns the files with the captured pairs of a pass. */
export function resultsOf(
  context: Pick<EngineContext, 'workspace'>,
  step: number,
  tasks: number,
): string[] {
  return Array.from({ length: tasks }, (_, task) =>
    resultsPath(passDirectory(context, step), task),
  );
}

/** Whether the tasks of a pass must record their output pairs, in the files of `resultsPath`. */
export function capturesResults({ returnsPairs }: EngineContext, plan: PassPlan): boolean {
  return plan.hasFinal || (returnsPairs && plan.destination.kind === 'output');
}
