// The options of the functions that maintain a Delta Lake or Iceberg table.
import type { RunOptions } from '@lisping/runtime/local';
import type { CompactRules, RestoreRules, VacuumRules } from '@lisping/storage/tables';

/** The options of `tableHistory()`. */
export interface TableOptions {
  /**
   * The NameNode's web address, for a table in HDFS.
   * [default: from the environment, as for `run()`]
   */
  readonly nameNode?: string | undefined;
  /** Receives a message for the user, such as the reason for a retry. */
  readonly onNotice?: ((message: string) => void) | undefined;
}

/** The options of `restoreTable()`. */
export interface RestoreOptions extends TableOptions, RestoreRules {}

/** The options of `vacuumTable()`. */
export interface VacuumOptions extends TableOptions, VacuumRules {}

/** The options of `compactTable()`. */
export interface CompactOptions
  extends
    TableOptions,
    CompactRules,
    Pick<RunOptions, 'workers' | 'maxMemory' | 'signal' | 'onProgress'> {}
