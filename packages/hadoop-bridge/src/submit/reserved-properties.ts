// Hadoop properties that users may not set. Lisping uses them to define the job, and changing one
// could make the output differ from that of `lisping run`.
import { LispingError } from '@lisping/core';
import type { Configuration } from '@lisping/storage/hdfs';
import type { Properties } from './http/job-xml.ts';

/**
 * The properties that change how Hadoop splits, sorts or combines records, and that Lisping needs
 * to be unset.
 */
const RECORD_PROPERTIES: readonly RegExp[] = [
  /^textinputformat\.record\.delimiter$/,
  /^stream\..*\.separator$/,
  /^(mapreduce\.)?map\.output\.key\.field\.separator$/,
  /^num\.key\.fields\.for\.partition$/,
  /^mapred\.(combiner|output\.key\.comparator|output\.value\.groupfn)\.class$/,
  /^mapreduce\.job\.output\.(key|group)\.comparator\.class$/,
];

const RESERVED: readonly RegExp[] = [
  ...RECORD_PROPERTIES,
  /^(stream|mapred(?!\.child\.)|textinputformat)\./,
  /^mapreduce\.(framework\.name|output)\b/,
  /^mapreduce\.input\b(?!\.fileinputformat\.list-status)/,
  /^mapreduce\.job\.(name|user\.name|queuename|dir|jar|maps|reduces|cache|output|(in|out)putformat|(map|reduce)\.class|ubertask)\b/,
  /^mapreduce\.map\.output\.(key|value)\b/,
  /^mapreduce\.partition\./,
  /^mapreduce\.(map|reduce)\.(failures|skip)\./,
];

function isReserved(name: string): boolean {
  return RESERVED.some((each) => each.test(name));
}

/**
 * Returns true if a job takes this property from the client's files. Those files serve all jobs of
 * a site, so a reserved property in them is no error.
 */
export function isInheritable(name: string): boolean {
  return !isReserved(name);
}

/**
 * Checks the client's files for the `hadoop` command, which reads them itself and cannot be told to
 * unset a property.
 *
 * @throws LISPING_E_CONFIG if the files would change the job's records.
 */
export function assertCommandKeepsRecords(client: Configuration | null): void {
  const names = [...(client?.keys() ?? [])];
  const found = names.find((name) => RECORD_PROPERTIES.some((each) => each.test(name)));
  if (found === undefined) return;
  const message = `The hadoop command would take ${found} from HADOOP_CONF_DIR, which can change the job's output`;
  throw new LispingError('LISPING_E_CONFIG', message, {
    hint: 'Use --via http, or point HADOOP_CONF_DIR at a copy of the configuration without this property.',
  });
}

/** @throws LISPING_E_CONFIG if a property is reserved. */
export function assertNotReserved(properties: Properties): void {
  const reserved = Object.keys(properties).find(isReserved);
  if (reserved === undefined) return;
  throw new LispingError('LISPING_E_CONFIG', `Property ${reserved} is reserved by Lisping`, {
    hint: 'Remove it. The settings in this group that you can change have their own flags, such as --reduces and --queue.',
  });
}
