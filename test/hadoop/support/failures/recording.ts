// Records what YARN and the job's history file say about a failed application, so that a test can
// replay it without a cluster. A recording leaves out routine log lines and most stack frames, and
// has nothing of the recording machine.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import * as consumers from 'node:stream/consumers';
import { webHdfs } from '@lisping/storage/hdfs';
import { poll } from './fixture.ts';
import { ROOT } from '../../../support/cli.ts';
import type { HadoopCluster } from '../../../support/hadoop/index.ts';
import type { FailureCase } from './failure-case.ts';

/**
 * The bodies of the successful responses, by the path of the request. A log is an array of lines.
 * `history` has the events of the history file.
 */
export type Recording = Readonly<Record<string, object>>;

export const RECORDINGS: string = join(ROOT, 'test/hadoop/testdata/yarn-failures');

/** In every recording, these replace the application's id and the address of each server. */
export const RECORDED_APPLICATION = 'application_1700000000000_0001';
export const RECORDED_ADDRESS = 'cluster.example.org:8042';

/** Where the history server keeps the history files. */
const DONE = '/tmp/hadoop-yarn/staging/history/done';

/** The fields of YARN's JSON that a recording keeps. */
const FIELDS = [
  'app',
  'appAttempts',
  'appAttempt',
  'id',
  'type',
  'queue',
  'state',
  'finalStatus',
  'diagnostics',
  'nodeHttpAddress',
  'containerId',
];
/** The events that a recording keeps. */
const NOTABLE_EVENT = /^\s*\{"type":"\w+(ATTEMPT_STARTED|FINISHED|FAILED|KILLED|ERROR)"/;
/** The fields of a history event that a recording keeps. */
const EVENT_FIELDS = new Set([
  'taskid',
  'attemptId',
  'trackerName',
  'httpPort',
  'containerId',
  'status',
  'error',
  'jobStatus',
  'diagnostics',
]);

/** The parts of those responses that lead to further requests. */
interface Listing {
  readonly appAttempts?: { readonly appAttempt: readonly { readonly containerId: string }[] };
}

export function recordingName({ name }: FailureCase): string {
  return `${name.toLowerCase().replaceAll(/\W+/g, '-')}.json`;
}

export function readRecording(failureCase: FailureCase): Recording {
  return JSON.parse(
    readFileSync(join(RECORDINGS, recordingName(failureCase)), 'utf8'),
  ) as Recording;
}

export async function writeRecording(
  cluster: HadoopCluster,
  failureCase: FailureCase,
  application: string,
): Promise<void> {
  const json = JSON.stringify(await record(cluster, application), null, 2);
  mkdirSync(RECORDINGS, { recursive: true });
  writeFileSync(
    join(RECORDINGS, recordingName(failureCase)),
    `${scrub(json, cluster, application)}\n`,
  );
}

async function record(cluster: HadoopCluster, application: string): Promise<Recording> {
  const {
    resourceManager,
    nodeManagers: [nodeManager = ''],
  } = cluster;
  const recording: Record<string, object> = {};
  const recordJson = async (server: string, path: string): Promise<Listing> => {
    const text = await fetchText(server + path, 'application/json');
    if (text === null) return {};
    const fields = JSON.stringify(JSON.parse(text), FIELDS);
    const listing = JSON.parse(fields, (key, value: unknown) =>
      key === 'diagnostics' ? trimLog(String(value)).join('\n') : value,
    ) as Listing;
    recording[path] = listing;
    return listing;
  };
  const recordLog = async (container: string, log: 'stderr' | 'syslog'): Promise<void> => {
    const path = `/ws/v1/node/containers/${container}/logs/${log}`;
    const text = await fetchText(nodeManager + path, 'text/plain');
    if (text !== null) recording[path] = trimLog(text);
  };

  const report = `/ws/v1/cluster/apps/${application}`;
  await recordJson(resourceManager, report);
  const { appAttempts } = await recordJson(resourceManager, `${report}/appattempts`);
  for (const { containerId } of appAttempts?.appAttempt ?? [])
    await recordLog(containerId, 'syslog');
  const events = await readHistory(cluster, application);
  recording['history'] = events;
  for (const { event } of events) {
    const { containerId, attemptId } = Object.values(event)[0] ?? {};
    if (typeof containerId !== 'string' || attemptId === undefined) continue;
    await recordLog(containerId, 'stderr');
    await recordLog(containerId, 'syslog');
  }
  return recording;
}

interface HistoryEvent {
  readonly type: string;
  readonly event: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

/**
 * Reads the master's copy of the history file, since the client has deleted the original. The
 * history server may move the copy at any time.
 */
async function readHistory(cluster: HadoopCluster, application: string): Promise<HistoryEvent[]> {
  const job = application.replace('application', 'job');
  // This request returns once the server has begun to move the file.
  if (
    (await fetchText(
      `${cluster.historyServer}/ws/v1/history/mapreduce/jobs/${job}`,
      'application/json',
    )) === null
  )
    return [];
  const hdfs = webHdfs({ nameNodes: [cluster.nameNode], user: cluster.user });
  const find = async (directory: string): Promise<string | undefined> => {
    for (const { path, kind } of await hdfs.list(directory)) {
      const found = kind === 'directory' ? await find(path) : path;
      if (found?.includes(`/${job}-`) && found.endsWith('.jhist')) return found;
    }
    return undefined;
  };
  const lines = (await consumers.text(hdfs.open(await poll(() => find(DONE)))))
    .split('\n')
    .slice(2);
  await hdfs.close();
  return lines
    .filter((line) => NOTABLE_EVENT.test(line))
    .map((line) => trimEvent(JSON.parse(line) as HistoryEvent));
}

function trimEvent({ type, event }: HistoryEvent): HistoryEvent {
  const [record, fields] = Object.entries(event)[0]!;
  const kept = Object.entries(fields)
    .filter(([name]) => EVENT_FIELDS.has(name))
    .map(
      ([name, value]) =>
        [name, name === 'error' ? trimLog(String(value)).join('\n') : value] as const,
    );
  return { type, event: { [record]: Object.fromEntries(kept) } };
}

/** Returns null unless the request succeeds. */
async function fetchText(url: string, accept: string): Promise<string | null> {
  const response = await fetch(url, { headers: { Accept: accept } });
  const text = await response.text();
  return response.ok ? text : null;
}

/** A frame of a Java, JavaScript or native stack trace. */
const FRAME = /^\s+at |^ ?\d+: 0x/;
/** The start of an entry of log4j. */
const ENTRY = /^\d{4}-\d\d-\d\d [\d:,]+ [A-Z]+ /;
const NOTABLE_ENTRY = / (ERROR|FATAL) \[|Processing split: /;
/** A line of the process tree that YARN lists when it kills a container. */
const PROCESS = /^\s*\|- /;

/** Keeps the notable entries of log4j, any other text, and the first frame of each stack trace. */
function trimLog(text: string): string[] {
  const lines = text.split('\n');
  let isInRoutineEntry = false;
  return lines.filter((line, index) => {
    if (ENTRY.test(line)) isInRoutineEntry = !NOTABLE_ENTRY.test(line);
    if (line.startsWith('End of LogType')) isInRoutineEntry = false;
    const isLaterFrame = FRAME.test(line) && FRAME.test(lines[index - 1] ?? '');
    return !isInRoutineEntry && !isLaterFrame && !PROCESS.test(line);
  });
}

/** Replaces what differs between machines, and most of what differs between runs. */
function scrub(text: string, cluster: HadoopCluster, application: string): string {
  const numbersOf = (id: string): string => id.replace('application_', '');
  return text
    .replaceAll(numbersOf(application), numbersOf(RECORDED_APPLICATION))
    .replaceAll(dirname(cluster.conf), '/hadoop')
    .replaceAll(cluster.library, '/hadoop/lib')
    .replaceAll(process.execPath, '/usr/bin/node')
    .replaceAll(/"trackerName": ".*"/g, '"trackerName": "cluster.example.org"')
    .replaceAll(/\.lisping-run-[\w-]+\/\w+\/\w+/g, '.lisping-run')
    .replaceAll(/"httpPort": \d+/g, '"httpPort": 8042')
    .replaceAll(/\blisping-\d+-\d+/g, 'lisping-user')
    .replaceAll(
      new RegExp(`\\b(127\\.0\\.0\\.1|localhost|${hostname()})[:_]\\d+`, 'g'),
      RECORDED_ADDRESS,
    )
    .replaceAll(new RegExp(`\\b${cluster.user}(?=:supergroup)`, 'g'), 'hdfs')
    .replaceAll(/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d([,.])\d+/g, '2026-01-01 00:00:00$1000')
    .replaceAll(/\w{3} \w{3} \d\d \d\d:\d\d:\d\d \S+ \d{4}/g, 'Thu Jan 01 00:00:00 +0000 2026');
}
