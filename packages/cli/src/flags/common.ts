// Flags, arguments and help text that several commands share.
import type { OverwriteOptions } from '@lisping/storage/io';
import { Flags, type Interfaces } from '@oclif/core';
import type { ClusterOptions } from '../api/submit/options.ts';
import { CLUSTER, DEBUGGING, INPUT, OUTPUT, PROGRAM, TABLE, TUNING } from './groups.ts';
import {
  integerFlag,
  memoryFlag,
  nameValueFlag,
  nonEmptyFlag,
  REPEATABLE,
  serverUrlsFlag,
  stringArg,
  toRecord,
} from './types.ts';

export const PROGRAM_DESCRIPTION =
  "The program's file (.ts, .mts, .js or .mjs), or a directory with a job.ts";

export const programArg = stringArg({ description: PROGRAM_DESCRIPTION, required: true });

export function inputFlag(summary: string) {
  return nonEmptyFlag({ ...INPUT, ...REPEATABLE, helpValue: 'PATH', summary });
}

export const compressFlag = Flags.option({
  ...OUTPUT,
  options: ['gzip'] as const,
  helpValue: 'gzip',
  summary: 'Compress the part files of text, as part-00000.gz and so on',
});

/** The flags for an output that exists. */
export const overwriteFlags = {
  overwrite: Flags.boolean({
    ...OUTPUT,
    summary:
      'Replace an existing output directory without partitions, once the program has succeeded',
  }),
  'overwrite-partitions': nonEmptyFlag({
    ...TABLE,
    ...REPEATABLE,
    helpValue: 'PARTITION|MEMBER|written|all',
    summary:
      'Load into a table. A path such as day=2026-03-01 or a range such as day=2026-03-01..2026-03-30, which can be repeated: replace exactly those partitions, and fail at a row for any other; a member of outputs() without partitions: replace it too; written: replace the partitions that get rows; all: replace the whole table',
  }),
  'overwrite-schema': Flags.boolean({
    ...TABLE,
    summary:
      'With --overwrite-partitions all, let a run that reads the table drop or retype its columns',
  }),
  append: nonEmptyFlag({
    ...TABLE,
    helpValue: 'NAME',
    summary:
      'Add the rows to a Delta Lake or Iceberg table, unless it already has a change with this name',
  }),
  update: Flags.boolean({
    ...TABLE,
    summary:
      'Change a table that the program reads. Only deleteWhere, deleteMatching and the DELETE of a merge remove rows',
  }),
  'allow-shrink': Flags.boolean({
    ...TABLE,
    summary:
      'Let an overwrite or an update leave less than a tenth of a partition or a table, and let empty input replace rows',
  }),
  'allow-shrink-of': nonEmptyFlag({
    ...TABLE,
    ...REPEATABLE,
    helpValue: 'MEMBER',
    summary: 'Like --allow-shrink, but only for this member of outputs()',
  }),
  'add-columns': Flags.boolean({
    ...TABLE,
    summary: "Add the output's new nullable columns and fields to a Delta Lake or Iceberg table",
  }),
  delta: Flags.boolean({
    ...TABLE,
    summary: 'Create the output as a Delta Lake table, if it does not exist',
  }),
};

export function toOverwriteOptions(
  flags: Partial<Interfaces.InferredFlags<typeof overwriteFlags>>,
): OverwriteOptions {
  return {
    overwrite: flags.overwrite,
    overwritePartitions: flags['overwrite-partitions'],
    overwriteSchema: flags['overwrite-schema'],
    append: flags.append,
    update: flags.update,
    allowShrink: flags['allow-shrink'],
    allowShrinkOf: flags['allow-shrink-of'],
    addColumns: flags['add-columns'],
    delta: flags.delta,
  };
}

export const tableArg = stringArg({
  required: true,
  description: 'Delta Lake directory (local, hdfs:// or s3://), or table://NAMESPACE.NAME',
});

export const sampleFlag = Flags.option({
  options: ['all'] as const,
  helpValue: 'all',
  summary: "Test the program's properties on the whole input, in memory [default: a sample by key]",
});

export const namenodeFlag = nonEmptyFlag({
  ...CLUSTER,
  helpValue: 'URL',
  summary:
    'NameNode web address, such as http://HOST:9870; separate HA NameNodes with commas [default: $LISPING_NAMENODE, or from $HADOOP_CONF_DIR]',
});

/** The flags that select a Hadoop cluster and the way to submit to it. */
export const clusterFlags = {
  'resource-manager': serverUrlsFlag({
    ...REPEATABLE,
    ...CLUSTER,
    summary:
      'ResourceManager web address, such as http://HOST:8088; separate HA ResourceManagers with commas [default: from $HADOOP_CONF_DIR]',
  }),
  namenode: namenodeFlag,
  via: Flags.option({ options: ['http', 'cli'] as const })({
    ...CLUSTER,
    helpValue: 'http|cli',
    summary: "Submit through YARN's REST API or the local hadoop command [default: auto-detect]",
  }),
  queue: nonEmptyFlag({
    ...CLUSTER,
    helpValue: 'NAME',
    summary: 'YARN queue to submit to [default: from $HADOOP_CONF_DIR]',
  }),
  property: nameValueFlag({
    ...CLUSTER,
    ...REPEATABLE,
    summary: 'Set a Hadoop property, like hadoop -D',
  }),
  'ship-node': Flags.boolean({
    ...CLUSTER,
    summary: 'Upload the local Node.js binary, for clusters without Node.js',
  }),
};

export function toClusterOptions(
  flags: Omit<Interfaces.InferredFlags<typeof clusterFlags>, 'json'>,
): ClusterOptions {
  return {
    resourceManager: flags['resource-manager']?.join(','),
    nameNode: flags.namenode,
    via: flags.via,
    queue: flags.queue,
    properties: toRecord('property', flags.property),
    shipNode: flags['ship-node'],
  };
}

/** The flags that control what `sim` and `replay` report about a schedule. */
export const reportFlags = {
  checks: Flags.boolean({ ...DEBUGGING, summary: 'List every check by name' }),
  trace: nonEmptyFlag({
    ...DEBUGGING,
    helpValue: 'FILE',
    summary:
      "Write the schedule's events as JSON Lines, or as a Perfetto trace if FILE ends in .json",
  }),
  report: nonEmptyFlag({
    ...DEBUGGING,
    helpValue: 'FILE',
    summary: 'Write an interactive HTML report of the schedule',
  }),
};

/** Help paragraphs for the commands that take HDFS paths. */
export const HDFS_HELP = `Relative HDFS paths start at /user/NAME, where NAME is your Kerberos user, or else $HADOOP_USER_NAME or your local user name.

Set LISPING_HDFS_HOSTS=NAME=ADDRESS,... if the DataNodes' host names do not resolve from this machine. Set LISPING_HDFS_TOKEN to use a delegation token.`;

/** The description of a `lisping hdfs` subcommand. */
export function hdfsDescription(intro: string): string {
  return `${intro} If one path fails, the others are still processed.

${HDFS_HELP}

Exit codes: 0 success, 2 invalid usage or path, 4 HDFS or network error, 130 interrupted.`;
}

/** The threads and the memory of a run on this machine. */
export const localResourceFlags = {
  workers: integerFlag({
    ...TUNING,
    min: 1,
    max: 1024,
    helpValue: 'N',
    summary:
      'Number of tasks to run at a time, lowered to at most 4 per core [default: the available cores, if memory allows]',
  }),
  'max-memory': memoryFlag({
    ...TUNING,
    summary:
      'Limit for the buffers of all workers together, in MiB or with a unit; more data spills to disk [default: 256 per worker, if memory allows]',
  }),
};

export const noTypesFlag = Flags.boolean({
  ...PROGRAM,
  summary: 'Do not run the TypeScript compiler on the program',
});
