// The options of a commit to a lake table.
import type { Warning } from '@lisping/core';
import type { LoadRuleOptions, WriteMode } from '@lisping/io';
import type { ReplacementMode } from './replacement.ts';

/**
 * Identifies the input of an append, so that a retry can be told from another run with the same
 * name.
 */
export interface AppendInput {
  /** Returns the digest to record with the name, in the table whose directory is `root`. */
  digest(root: string): Promise<string>;
  /**
   * Returns a warning if the append that has taken `name` in `table`, with the digest `recorded`,
   * had other input.
   *
   * @throws `LISPING_E_STOPPED` in place of that warning, unless the user has allowed it.
   */
  checkSkipped(
    table: { readonly name: string; readonly root: string },
    name: string,
    recorded: string | null,
  ): Promise<Warning[]>;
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
