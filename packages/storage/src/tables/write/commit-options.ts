// The options of a commit to a lake table.
import type { Warning } from '@lisping/core';
import type { LoadRuleOptions, WriteMode } from '@lisping/storage/io';
import type { ReplacementMode } from './replacement.ts';

/**
 * Identifies the input of an append, so that a retry can be told from another run with the same
 * name.
 */
export interface AppendInput {
  /**
   * Returns the digest to record with the name, in the table whose directory is `root`. `rows` is
   * the result of `digestRows`.
   */
  digest(root: string, rows: string | undefined): Promise<string>;
  /**
   * Returns a warning if the earlier append had other input, or other rows than `rows`. Those are
   * undefined before the run, and if it adds none.
   *
   * @throws `LISPING_E_STOPPED` in place of that warning, unless the user has allowed it.
   */
  checkSkipped(earlier: RecordedAppend, rows?: string): Promise<Warning[]>;
}

/** The append that has taken the name of a run's `--append` in a table. */
export interface RecordedAppend {
  readonly name: string;
  /** The name of the table in messages. */
  readonly table: string;
  /** The location of the table's directory. */
  readonly root: string;
  /** The result of `AppendInput.digest`. */
  readonly digest: string;
}

export interface CommitOptions<Mode extends ReplacementMode = WriteMode> extends Omit<
  LoadRuleOptions,
  'mode'
> {
  readonly mode: Mode;
  readonly appendInput?: AppendInput | undefined;
  /** Whether the commit may add columns. */
  readonly addColumns?: boolean | undefined;
  /** The name of the program, for the table's history. */
  readonly program?: string | undefined;
  /**
   * The table's name in `outputs()`, if the run writes several. A partition is then named
   * `MEMBER/COLUMN=VALUE`.
   */
  readonly member?: string | undefined;
  /**
   * The members that an interrupted run of the same command has already committed. They get no
   * second commit.
   */
  readonly committedMembers?: readonly string[] | undefined;
  readonly signal?: AbortSignal | undefined;
  /**
   * Waits after the given number of lost races. [default: a random time, which grows with that
   * number]
   */
  readonly backOff?: ((attempts: number) => Promise<void>) | undefined;
}
