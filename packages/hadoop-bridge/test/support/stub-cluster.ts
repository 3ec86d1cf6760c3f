// One loopback server that stands for a cluster: WebHDFS, the ResourceManager, an application
// master and the history server. An application advances by one state each time that the client
// asks for its status. Its master leaves a history file if the job's properties ask for that.
import { basename } from 'node:path/posix';
import { outlineProgram, errorMessage } from '@lisping/core';
import {
  programOf,
  resolveSettings,
  withRestarts,
  type RunSettings,
  type SettingOptions,
} from '@lisping/runtime/driver';
import { compileExport } from '@lisping/runtime/host';
import { asLocation } from '@lisping/storage/io';
import { assert } from 'vitest';
import type { SubmitEvent, SubmitOptions } from '../../src/submit/options.ts';
import type { HadoopCounter } from '../../src/submit/output/counters.ts';
import type { SubmitResult } from '../../src/submit/result.ts';
import { Submission } from '../../src/submit/submission.ts';
import type { Application } from '../../src/yarn/resource-manager.ts';
import { historyFile, jobEnded, jobFinished } from './history-file.ts';
import {
  FILE_SYSTEM,
  pathOnCluster,
  readStagedJob,
  type StagedJob,
  type SubmissionBody,
} from './staged-job.ts';
import { StubHdfs, WEBHDFS } from './stub-hdfs.ts';
import { serveStub, skipSleeps, type StubReply, type StubRequest } from './stub-server.ts';
import { StubStreaming } from './stub-streaming.ts';

export const LOGS = '/tmp/hadoop-yarn/staging/ann';
export const STAGING = `${LOGS}/.staging`;

export interface StubApplication extends StagedJob {
  readonly body: SubmissionBody;
  status: Omit<Application, 'diagnostics' | 'queue'> & { readonly diagnostics?: string };
  /** Whether the ResourceManager has dropped the application, as it does with old ones. */
  isForgotten?: boolean;
}

export type StubSubmitOptions = Partial<Omit<SubmitOptions, 'settings' | 'inputs' | 'output'>> & {
  readonly settings?: SettingOptions | Partial<RunSettings>;
  /** Whether the top level of the job file has read the clock. */
  readonly readsClock?: boolean;
  /** Gets each submission that `run` starts. */
  readonly onStart?: (submission: Submission) => void;
  readonly inputs?: readonly string[];
  readonly output?: string;
};

const SCHEDULER = {
  queueName: 'root',
  queues: {
    queue: [
      { queueName: 'default', queuePath: 'root.default', state: 'RUNNING', defaultPriority: 2 },
      { queueName: 'etl', queuePath: 'root.etl', state: 'RUNNING', defaultPriority: 4 },
    ],
  },
};
const METRICS = { activeNodes: 2, unhealthyNodes: 0, lostNodes: 0, availableMB: 1, totalMB: 9 };
const PROGRESS = { mapsCompleted: 1, mapsTotal: 2, reducesCompleted: 0, reducesTotal: 3 };

export class StubCluster {
  url = '';
  readonly hdfs = new StubHdfs();
  /** What /conf reports. */
  readonly configuration = new Map([['fs.defaultFS', FILE_SYSTEM]]);
  /** In the order of their submission. */
  readonly applications: StubApplication[] = [];
  /** The events of all submissions. */
  readonly events: SubmitEvent[] = [];
  /** Called for each request. It may answer in place of the cluster. */
  intercept: (request: StubRequest) => StubReply | undefined = () => undefined;
  /**
   * Called whenever the client polls a running application, which runs until this function changes
   * its status.
   */
  onRunning: (application: StubApplication) => unknown = (application) => this.finish(application);
  /** Changes the counters that the master records. Null cuts the history file before its end. */
  editCounters: (counters: HadoopCounter[]) => HadoopCounter[] | null = (counters) => counters;
  #allocated = 0;
  #exported: unknown;
  /** Two clients may follow one application, whose tasks must run once. */
  readonly #finishing = new Map<StubApplication, Promise<void>>();

  /**
   * Starts a cluster that has `files`, and ends with the current test. The client's sleeps take no
   * time.
   */
  static async start(files: Record<string, string | Uint8Array> = {}): Promise<StubCluster> {
    skipSleeps();
    const cluster = new StubCluster();
    cluster.url = await serveStub(
      (request) => cluster.intercept(request) ?? cluster.answer(request),
    );
    const { host } = new URL(cluster.url);
    cluster.configuration.set('dfs.namenode.http-address', host);
    cluster.configuration.set('mapreduce.jobhistory.webapp.address', host);
    cluster.hdfs.mkdirs(STAGING);
    for (const [path, content] of Object.entries(files)) cluster.hdfs.write(path, content);
    return cluster;
  }

  /** The options with which the user `ann` reaches this cluster. */
  get route() {
    const given = { via: 'http', resourceManager: this.url, nameNodes: [], user: 'ann' } as const;
    return { ...given, properties: {}, environment: {}, queue: null, shipNode: false };
  }

  /** Submits the default export of a job file. By default, it reads /in and writes /out. */
  submit(exported: unknown, options: StubSubmitOptions = {}): Submission {
    return this.#submit(exported, options, resolveSettings(options.settings));
  }

  #submit(exported: unknown, options: StubSubmitOptions, settings: RunSettings): Submission {
    const { inputs = ['/in'], output = '/out' } = options;
    const compiled = compileExport(exported, settings.parameters);
    assert(compiled !== null, 'the export is a program');
    this.#exported = exported;
    return new Submission({
      ...this.route,
      outline: outlineProgram(compiled),
      connect(files) {
        const program = programOf(compiled, files);
        if (options.readsClock !== true) return program;
        return {
          ...program,
          facts: {
            ...program.facts,
            usesEvaluationConditions: true,
            conditionReaders: ['lodash.js'],
          },
        };
      },
      bundle: {
        code: Buffer.from('// the job\n'),
        hash: 'hash',
        programHash: 'hash',
        sources: { own: [], usesFiles: false },
        exports: [],
        warnings: [],
      },
      mode: { kind: 'create' },
      fetch: null,
      onEvent: (event) => this.events.push(event),
      ...options,
      settings,
      inputs: inputs.map(asLocation),
      output: asLocation(output),
    });
  }

  /**
   * Like `submit`, but evaluates the program again when the submission asks for that, as the
   * command does.
   */
  async run(exported: unknown, options: StubSubmitOptions = {}): Promise<SubmitResult> {
    return await withRestarts({ settings: resolveSettings(options.settings) }, ({ settings }) => {
      const submission = this.#submit(exported, options, settings);
      options.onStart?.(submission);
      return submission.result;
    });
  }

  /**
   * Returns what submissions have left: the names beside /in and /tmp, and in the staging
   * directories.
   */
  remains(): string[] {
    const names = ['/', STAGING, LOGS].flatMap((directory) => this.hdfs.list(directory));
    return names
      .filter((name) => !['in', 'tmp', '.staging'].includes(name))
      .map((name) => name.replace(/^\.lisping-(run|log)-.*/, '$1'));
  }

  /** Runs the tasks of an application, and ends it as its application master does. */
  finish(application: StubApplication): Promise<void> {
    const finishing = this.#finishing.get(application) ?? this.#runTasks(application);
    this.#finishing.set(application, finishing);
    return finishing;
  }

  async #runTasks(application: StubApplication): Promise<void> {
    try {
      const streaming = new StubStreaming(this.hdfs, application, this.#exported);
      const counters = this.editCounters(await streaming.run());
      this.writeHistory(application, counters === null ? [] : [jobFinished(counters)]);
      application.status = { state: 'FINISHED', finalStatus: 'SUCCEEDED' };
    } catch (error) {
      const diagnostics = errorMessage(error);
      this.writeHistory(application, [jobEnded('FAILED', diagnostics)]);
      application.status = { state: 'FINISHED', finalStatus: 'FAILED', diagnostics };
    }
    if (application.properties['mapreduce.task.files.preserve.filepattern'] === undefined)
      this.hdfs.delete(pathOnCluster(application.properties['mapreduce.job.dir']));
  }

  /** Writes the history file of the first attempt of an application's master. */
  writeHistory({ properties }: StubApplication, events: readonly object[]): void {
    const directory = pathOnCluster(properties['mapreduce.job.dir']);
    this.hdfs.write(`${directory}/${basename(directory)}_1.jhist`, historyFile(events));
  }

  async answer(request: StubRequest): Promise<StubReply> {
    const { method, path, body } = request;
    if (path.startsWith(WEBHDFS)) return this.hdfs.answer(request);
    const route = `${method} ${path.replaceAll(/(application|job)_\d+_\d+/g, 'ID')}`;
    switch (route) {
      case 'GET /conf':
        return [
          200,
          { properties: [...this.configuration].map(([key, value]) => ({ key, value })) },
        ];
      case 'GET /ws/v1/cluster/info':
        return [200, { clusterInfo: { hadoopVersion: '3.4.2' } }];
      case 'GET /ws/v1/history/info':
        return [200, { historyInfo: { hadoopVersion: '3.4.2' } }];
      case 'GET /ws/v1/cluster/metrics':
        return [200, { clusterMetrics: METRICS }];
      case 'GET /ws/v1/cluster/scheduler':
        return [200, { scheduler: { schedulerInfo: SCHEDULER } }];
      case 'POST /ws/v1/cluster/apps/new-application': {
        const id = `application_1_${++this.#allocated}`;
        return [200, { 'application-id': id, 'maximum-resource-capability': { memory: 8192 } }];
      }
      case 'POST /ws/v1/cluster/apps':
        // A wrong shape is rejected.
        return this.#receive(JSON.parse(body.toString()) as SubmissionBody);
      default: {
        const id = `application${/_\d+_\d+/.exec(path)?.[0]}`;
        const application = this.applications.find((each) => each.body['application-id'] === id);
        return application === undefined
          ? [404]
          : await this.#answerAbout(application, route, body);
      }
    }
  }

  #receive(body: SubmissionBody): StubReply {
    try {
      const status = { state: 'SUBMITTED', finalStatus: 'UNDEFINED' } as const;
      this.applications.push({ ...readStagedJob(this.hdfs, body), body, status });
      return [202];
    } catch (error) {
      return [400, errorMessage(error)];
    }
  }

  async #answerAbout(
    application: StubApplication,
    route: string,
    body: Buffer,
  ): Promise<StubReply> {
    const { state, finalStatus } = application.status;
    switch (route) {
      case 'GET /ws/v1/cluster/apps/ID':
        if (state === 'SUBMITTED') application.status = { state: 'ACCEPTED', finalStatus };
        if (state === 'ACCEPTED') application.status = { state: 'RUNNING', finalStatus };
        if (state === 'RUNNING') await this.onRunning(application);
        if (application.isForgotten === true) return [404];
        return [200, { app: { ...application.status, queue: 'default' } }];
      case 'PUT /ws/v1/cluster/apps/ID/state':
        if (body.toString() !== '{"state":"KILLED"}') return [400];
        if (finalStatus !== 'UNDEFINED') return [200];
        application.status = { state: 'KILLED', finalStatus: 'KILLED', diagnostics: 'By ann' };
        return [202];
      case 'GET /proxy/ID/ws/v1/mapreduce/jobs/ID':
        return [200, { job: PROGRESS }];
      default:
        return [404];
    }
  }
}
