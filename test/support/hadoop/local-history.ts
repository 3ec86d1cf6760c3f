// Writes the history file that YARN's application master would have written for a job of the local
// runner. It takes the counters from the log of the `hadoop` command, on standard input.
//
//   node local-history.ts NAMENODE USER PATH < LOG
import { dirname } from 'node:path/posix';
import { text } from 'node:stream/consumers';
import { webHdfs } from '@lisping/storage/hdfs';
import {
  historyFile,
  jobFinished,
} from '../../../packages/hadoop-bridge/test/support/history-file.ts';

/** The log has display names, and the history file has the real ones. */
const NAMES: Readonly<Record<string, string>> = {
  'Map-Reduce Framework': 'org.apache.hadoop.mapreduce.TaskCounter',
  'Map input records': 'MAP_INPUT_RECORDS',
  'Reduce input records': 'REDUCE_INPUT_RECORDS',
};
const realName = (name: string): string => (Object.hasOwn(NAMES, name) ? NAMES[name]! : name);

const log = await text(process.stdin);
// Each task logs its own counters before the job's.
const listed = log.split(/Counters: \d+\n/).at(-1)!;
const counters = [...listed.matchAll(/^\t(\S.*)\n((?:\t\t.*\n)*)/gm)].flatMap(([, group, lines]) =>
  [...lines!.matchAll(/^\t\t(.*)=(-?\d+)$/gm)].map(([, name, total]) => ({
    group: realName(group!),
    name: realName(name!),
    total: Number(total),
  })),
);
const maps = Number(/number of splits:(\d+)/.exec(log)![1]);
const [nameNode = '', user = '', path = ''] = process.argv.slice(2);
// Unlike a plain request, the client waits until the file is closed, as the master does.
const hdfs = webHdfs({ nameNodes: [nameNode], user });
await hdfs.mkdirs(dirname(path));
await hdfs.create(path, Buffer.from(historyFile([jobFinished(counters, maps)])));
await hdfs.close();
