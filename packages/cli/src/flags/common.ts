// Flags, arguments and help text that several commands share.
import { nameNode } from '../options/shared.ts';
import { nonEmptyFlag, stringArg } from './types.ts';

export const PROGRAM_DESCRIPTION =
  "The program's file (.ts, .mts, .js or .mjs), or a directory with a job.ts";

export const programArg = stringArg({ description: PROGRAM_DESCRIPTION, required: true });

export const tableArg = stringArg({
  required: true,
  description: 'Delta Lake directory (local, hdfs:// or s3://), or table://NAMESPACE.NAME',
});

/** Help paragraphs for the commands that take HDFS paths. */
export const HDFS_HELP = `Relative HDFS paths start at /user/NAME, where NAME is your Kerberos user, or else $HADOOP_USER_NAME or your local user name.

Set LISPING_HDFS_HOSTS=NAME=ADDRESS,... if the DataNodes' host names do not resolve from this machine. Set LISPING_HDFS_TOKEN to use a delegation token.`;

/** The description of a `lisping hdfs` subcommand. */
export function hdfsDescription(intro: string): string {
  return `${intro} If one path fails, the others are still processed.

${HDFS_HELP}

Exit codes: 0 success, 2 invalid usage or path, 4 HDFS or network error, 130 interrupted.`;
}

/** `--namenode`, for the `lisping hdfs` commands. */
export const namenodeFlag = nonEmptyFlag({
  helpGroup: nameNode.group,
  helpValue: 'URL',
  summary: nameNode.summary,
});
