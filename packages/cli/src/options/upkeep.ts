// The options of the functions that maintain a table, and of the `lisping table` commands.
import type {
  CompactOptions,
  RestoreOptions,
  TableOptions,
  VacuumOptions,
} from '../api/tables/options.ts';
import { boolean, callback, size, text } from './kinds.ts';
import type { TableFor } from './option.ts';
import { CONTROL, LOCAL_RESOURCES, nameNode } from './shared.ts';

export const HISTORY = { nameNode, onNotice: callback } satisfies TableFor<TableOptions>;

export const RESTORE = {
  ...HISTORY,
  force: {
    ...boolean,
    summary: 'Allow a version from before the retention. No vacuum may be running',
  },
} satisfies TableFor<RestoreOptions>;

export const VACUUM = {
  ...HISTORY,
  retain: {
    ...text('a length of time', '30d', 'DURATION'),
    summary:
      "Keep the versions of this time, in s, m, h or d [default: the table's setting, or 7d]",
  },
  force: { ...boolean, summary: 'Allow a --retain below its default' },
  dryRun: { ...boolean, summary: 'List the files to delete, and change nothing' },
} satisfies TableFor<VacuumOptions>;

export const COMPACT = {
  ...HISTORY,
  ...CONTROL,
  targetBytes: {
    ...size(268_435_456),
    summary: 'Merge this much into one file; a file below half of it is small [default: 128 MiB]',
  },
  dryRun: { ...boolean, summary: 'List the files to merge, and change nothing' },
  ...LOCAL_RESOURCES,
} satisfies TableFor<CompactOptions>;
