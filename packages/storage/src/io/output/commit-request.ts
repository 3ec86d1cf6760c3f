// What a committer knows when it plans the changes to a directory.
import type { StagedFile, StagingArea } from '../file-system.ts';
import type { DirectoryMode } from '../load-rules/modes.ts';
import type { LoadRuleOptions } from '../load-rules/stops.ts';
import type { Load } from './load.ts';

/** An output directory, and what a run wants to commit to it. */
export interface CommitRequest {
  readonly location: string;
  readonly options: LoadRuleOptions & {
    readonly mode: DirectoryMode;
    /** The name of the table, if a metastore has it. */
    readonly tableName?: string | undefined;
  };
  readonly load: Pick<Load, 'layouts' | 'named' | 'rewrites' | 'isInMetastore'>;
  readonly staged: readonly StagedFile[];
  readonly staging: Pick<StagingArea, 'directory' | 'isAtomic'>;
}
