/**
 * The job and the input of the oracle, the sequential run with which a simulation's output is
 * compared.
 */
import type { AnyJob, InputBytes, Split } from '@lisping/core';

export interface OracleInput {
  readonly job: AnyJob;
  readonly inputs: readonly InputBytes[];
  /** The split of each map task, in task order. */
  readonly splits: readonly Split[];
  readonly reduces: number;
  readonly parameters: Readonly<Record<string, string>>;
  readonly files?: Readonly<Record<string, string>> | undefined;
  /** Called before each record is mapped, and before each key is combined or reduced. */
  readonly onProgress?: () => void;
}
