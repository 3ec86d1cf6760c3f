// The schemas of the values that messages and journal entries share.
import { ERRORS, JOB_FUNCTIONS, type ErrorCode, MAX_PARTS } from '@lisping/core';
import * as v from 'valibot';
import * as ids from '../ids.ts';
import type { JobPlan, JobSpec, PartIdentity, TaskCounters, TaskError, TaskSpec } from '../plan.ts';
import { dictionary, exact, integer, prose, type Schema, text } from './schema.ts';

/** A count, an index, a size, a duration or a 53-bit checksum. */
export const natural: Schema<number> = integer(0);
/** A 32-bit digest, signed or unsigned. */
export const digest: Schema<number> = integer(-(2 ** 31), 2 ** 32 - 1);

function branded<T>(brand: (value: number) => T): Schema<T> {
  return exact(v.pipe(natural, v.transform(brand)));
}

/** A node id. */
export const nodeIdSchema: Schema<ids.NodeId> = branded(ids.nodeId);
export const epoch: Schema<ids.Epoch> = branded(ids.epoch);
export const incarnation: Schema<ids.Incarnation> = branded(ids.incarnation);

/** Where a replica serves segments. The host that connects to it parses it. */
export const endpoint: Schema<ids.Endpoint> = text(300);

/** A job id. It is safe as a file name and as a segment of a URL. */
export const jobIdSchema: Schema<ids.JobId> = v.pipe(
  v.string(),
  v.regex(/^[A-Za-z0-9][A-Za-z0-9_-]{0,99}$/),
  v.transform(ids.jobId),
);

/** An attempt id. Its fields are safe in a file name. */
export const attemptIdSchema: Schema<ids.AttemptId> = exact(
  v.object({
    job: jobIdSchema,
    kind: v.picklist(['map', 'reduce']),
    task: natural,
    epoch,
    number: natural,
  }),
);

/**
 * A job's counters by name. A total may be negative, and a sum of safe integers need not be safe.
 */
export const totals: Schema<TaskCounters> = exact(dictionary(v.pipe(v.number(), v.integer())));

/** A task's counters by name. They are small enough for their sum over all tasks to be finite. */
export const countersSchema: Schema<TaskCounters> = exact(
  dictionary(v.pipe(v.number(), v.integer(), v.minValue(-(2 ** 128)), v.maxValue(2 ** 128))),
);

export const errorCodeSchema: v.GenericSchema<ErrorCode> = v.custom<ErrorCode>(
  (code) => typeof code === 'string' && Object.hasOwn(ERRORS, code),
);

/** The fields of a position in a source file. */
const position = { file: prose(4096), line: natural, column: natural };

/** The error of a task or job. Parsing truncates long texts. */
export const taskErrorSchema: Schema<TaskError> = exact(
  v.object({
    code: errorCodeSchema,
    message: prose(8192),
    hint: v.exactOptional(prose(4096)),
    exhausted: v.exactOptional(
      v.object({ kind: v.picklist(['map', 'reduce']), task: natural, failures: natural }),
    ),
    record: v.exactOptional(
      v.object({
        kind: v.picklist(['record', 'key']),
        input: prose(4096),
        offset: natural,
        text: prose(4096),
      }),
    ),
    functionName: v.exactOptional(v.picklist(JOB_FUNCTIONS)),
    where: v.exactOptional(v.object({ ...position, library: v.exactOptional(v.object(position)) })),
    printed: v.exactOptional(prose(4096)),
  }),
);

/** The length and checksum of a part. */
export const partIdentitySchema: Schema<PartIdentity> = exact(
  v.object({ length: natural, checksum: natural }),
);

/** More than a primary plans. A reduce allocates an entry per map as soon as it is assigned. */
const MAX_MAPS = 1_000_000;

const specFields = {
  job: jobIdSchema,
  name: prose(256),
  input: text(256),
  splitBytes: natural,
  reduces: integer(0, MAX_PARTS),
  output: text(4096),
  code: text(256),
  pass: natural,
  parameters: dictionary(v.string()),
};
const split = v.object({ file: natural, start: natural, length: natural, identity: natural });

export const jobSpec: Schema<JobSpec> = exact(v.object(specFields));
export const jobPlan: Schema<JobPlan> = exact(v.object({ ...specFields, splits: v.array(split) }));
export const taskSpec: Schema<TaskSpec> = exact(
  v.object({ ...specFields, maps: integer(0, MAX_MAPS), split: v.nullable(split) }),
);
