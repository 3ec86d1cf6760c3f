// The stored format of a run's log. A client also reads the logs of other releases, to find their
// unreported updates and to delete their abandoned runs (docs/reference/stored-formats.md).
import { LispingError } from '@lisping/core';
import { checkFormat } from '@lisping/storage/io';
import * as v from 'valibot';

/** The format that each entry records. Raise it if an earlier release would misread the log. */
export const LOG_FORMAT = 1;

const text = v.string();
const texts = v.array(text);
const commit = v.object({ version: text });

const commitRecord = v.variant('kind', [
  v.object({ kind: v.picklist(['directory', 'Hive table']), location: text }),
  v.object({ kind: v.literal('lake tables'), tables: v.record(text, text) }),
]);

/**
 * The members on which every release relies. Only the build that has written a log resumes its run,
 * so the other members, such as the run's summary, may change within a format.
 */
const entrySchema = v.intersect([
  v.object({ client: text }),
  v.variant('kind', [
    v.object({
      kind: v.literal('started'),
      runId: text,
      earlierRunIds: texts,
      roots: texts,
      near: text,
    }),
    v.object({ kind: v.literal('submitted'), application: text }),
    v.object({
      kind: v.literal('committing'),
      record: commitRecord,
      parts: v.array(v.object({ location: text, version: v.optional(text) })),
    }),
    v.object({
      kind: v.literal('committed'),
      outcome: v.object({
        commit: v.optional(commit),
        commits: v.optional(v.record(text, commit)),
      }),
    }),
    v.object({ kind: v.picklist(['taken over', 'failed', 'finished', 'discarded']) }),
  ]),
]);

/** @throws `LISPING_E_LATER_FORMAT`, or `LISPING_E_JOURNAL` if the entry is corrupt. */
export function checkEntry(location: string, entry: unknown): void {
  if (checkFormat(location, entry, LOG_FORMAT) && v.is(entrySchema, entry)) return;
  throw corruptLogError(location);
}

export function corruptLogError(location: string): LispingError {
  return new LispingError(
    'LISPING_E_JOURNAL',
    `The log of an earlier run is corrupt: ${location}`,
    {
      hint: 'That run may have committed, so check whether its output has the change. Then delete the directory of that file. If the change is missing, repeat the command.',
    },
  );
}
