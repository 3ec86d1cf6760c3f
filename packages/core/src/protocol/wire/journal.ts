// The schema of the journal's entries, with which a host validates what it reads from its disk. It
// must accept all that a release has written (docs/reference/stored-formats.md).
import * as v from 'valibot';
import type { EndedJob, JournalEntry } from '../journal-entries.ts';
import { exact, type Schema } from './schema.ts';
import {
  attemptIdSchema as attempt,
  countersSchema as counters,
  digest,
  endpoint,
  jobIdSchema as job,
  jobPlan,
  natural,
  nodeIdSchema as node,
  partIdentitySchema as part,
  taskErrorSchema,
  totals,
} from './values.ts';

const error = v.nullable(taskErrorSchema);
const finalStatus = v.picklist(['succeeded', 'failed', 'cancelled']);

const endedJob: Schema<EndedJob> = exact(
  v.object({
    name: v.string(),
    status: finalStatus,
    error,
    counters: v.nullable(totals),
    partsDigest: v.exactOptional(digest),
    progress: v.object({
      maps: natural,
      mapsDone: natural,
      reduces: natural,
      reducesDone: natural,
      mapProgress: v.number(),
      reduceProgress: v.number(),
    }),
  }),
);

export const journalEntrySchema: Schema<JournalEntry> = exact(
  v.variant('kind', [
    v.object({
      kind: v.literal('checkpoint'),
      entries: natural,
      forgottenJobs: natural,
      endedJobs: v.array(v.tuple([job, endedJob])),
      cleanups: v.array(v.object({ job, output: v.string(), succeeded: v.boolean() })),
    }),
    v.object({ kind: v.literal('replica-joined'), replica: node, endpoint }),
    v.object({
      kind: v.literal('replica-lost'),
      replica: node,
      drained: v.exactOptional(v.literal(true)),
    }),
    v.object({ kind: v.literal('job-submitted'), plan: jobPlan, client: node }),
    v.object({
      kind: v.literal('job-rejected'),
      job,
      status: v.picklist(['failed', 'cancelled']),
      error,
    }),
    v.object({
      kind: v.literal('map-committed'),
      attempt,
      version: natural,
      checksums: v.array(natural),
      lengths: v.array(natural),
      counters,
    }),
    v.object({ kind: v.literal('part-committed'), attempt, part, counters }),
    v.object({ kind: v.literal('attempt-failed'), attempt, error: taskErrorSchema }),
    v.object({ kind: v.literal('process-lost'), attempt, replica: node, record: natural }),
    v.object({
      kind: v.literal('job-outcome'),
      job,
      outcome: v.picklist(['succeeding', 'failing', 'cancelling']),
      error,
    }),
    v.object({ kind: v.literal('job-ended'), job, status: finalStatus }),
    v.object({ kind: v.literal('job-cleaned'), job }),
  ]),
);
