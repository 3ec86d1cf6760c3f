// A fixture on the shared test cluster. Each one has its own user and HDFS directory, so that tests
// can run concurrently and detect leftover files.
import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { webHdfs, type Hdfs } from '@lisping/storage/hdfs';
import type { HadoopCluster } from '../../../support/hadoop/index.ts';

const DEFAULT_INPUT = 'one\none two\n';
const POLL_MS = 100;

/**
 * The timeout of a test that runs a job on YARN. The job may first wait for those of other tests.
 */
export const JOB_TIMEOUT_MS = 900_000;

export interface Fixture {
  readonly cluster: HadoopCluster;
  /** A client for the HDFS superuser. */
  readonly hdfs: Hdfs;
  /** The user that submits the job. */
  readonly user: string;
  /** A world-writable HDFS directory that contains `input` and `output`. */
  readonly directory: string;
  readonly input: string;
  readonly output: string;
  readonly staging: string;
  /** Registers a cleanup step. The steps run in reverse order. */
  readonly onCleanup: (undo: () => Promise<unknown>) => void;
  /** Runs the hadoop command: `admin('org.apache.hadoop.hdfs.tools.DFSAdmin', '-report')`. */
  readonly admin: (...words: readonly string[]) => Promise<string>;
  readonly cleanup: () => Promise<void>;
}

export async function createFixture(
  cluster: HadoopCluster,
  user: string,
  text: string = DEFAULT_INPUT,
): Promise<Fixture> {
  const hdfs = webHdfs({ nameNodes: [cluster.nameNode], user: cluster.user });
  const directory = `/${user}`;
  const home = `/tmp/hadoop-yarn/staging/${user}`;
  const cleanupSteps: (() => Promise<unknown>)[] = [];
  await hdfs.mkdirs(directory, '777');
  await hdfs.create(`${directory}/in/text`, Buffer.from(text));
  return {
    cluster,
    hdfs,
    user,
    directory,
    input: `${directory}/in`,
    output: `${directory}/out`,
    staging: `${home}/.staging`,
    onCleanup: (undo) => void cleanupSteps.unshift(undo),
    admin: async (...words) => (await promisify(execFile)(cluster.command, words)).stdout,
    cleanup: async () => {
      for (const undo of cleanupSteps) await undo();
      for (const path of [directory, home]) await hdfs.delete(path, { recursive: true });
      await hdfs.close();
    },
  };
}

/** Waits until YARN lists an application of the fixture's user, and returns its ID. */
export async function waitForApplication({ cluster, user }: Fixture): Promise<string> {
  const url = `${cluster.resourceManager}/ws/v1/cluster/apps?user=${user}`;
  return await poll(async () => {
    const response = (await (await fetch(url)).json()) as {
      apps: { app?: { id: string }[] } | null;
    };
    return response.apps?.app?.at(-1)?.id;
  });
}

/** YARN's `state` (such as RUNNING or FINISHED) and `finalStatus` (such as SUCCEEDED or KILLED). */
interface State {
  readonly state: string;
  readonly finalStatus: string;
}

export async function applicationState({ cluster }: Fixture, application: string): Promise<State> {
  const response = await fetch(`${cluster.resourceManager}/ws/v1/cluster/apps/${application}`);
  return ((await response.json()) as { app: State }).app;
}

export async function waitForState(
  fixture: Fixture,
  application: string,
  wanted: string,
): Promise<void> {
  await poll(async () => {
    const { state } = await applicationState(fixture, application);
    return state === wanted || undefined;
  });
}

/** Polls until `probe` returns a value. Only the test's timeout limits the wait. */
export async function poll<T>(probe: () => Promise<T | undefined> | T | undefined): Promise<T> {
  for (;;) {
    const response = await probe();
    if (response !== undefined) return response;
    await sleep(POLL_MS);
  }
}
